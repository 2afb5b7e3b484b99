namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>A grain has returned an error, which ends the work on an application's request.</summary>
internal sealed class RefusedException(ErrorReply error) : Exception(error.Message)
{
    public ErrorReply Error => error;

    /// <summary>Whether the same request would be refused again.</summary>
    public bool IsFinal =>
        ErrorMessages.StatusOf(error.Code) is < StatusCodes.Status500InternalServerError
            and not StatusCodes.Status429TooManyRequests
        && error.Code != ErrorCodes.RouteDeleted;

    /// <summary>Returns a reply that has no error, and throws otherwise.</summary>
    public static T Unless<T>(T reply)
        where T : Reply =>
        reply.Error is { } refusal ? throw new RefusedException(refusal) : reply;
}
