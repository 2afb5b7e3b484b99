namespace TimeMachine.Client;

/// <summary>The cluster refused a request, or did not respond in time.</summary>
public class TimeMachineException : Exception
{
    internal TimeMachineException(RequestError error)
        : base(error.ToString(), error.Cause) => Error = error;

    internal TimeMachineException(RequestError error, string message)
        : base(message, error.Cause) => Error = error;

    /// <summary>The status, the details, and whether the change may have taken effect.</summary>
    public RequestError Error { get; }

    /// <inheritdoc cref="RequestError.Code"/>
    public string? Code => Error.Code;
}
