using System.Globalization;
using Orleans.Runtime.Messaging;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.OrleansClient;

/// <summary>Converts between the errors of grains and those that <see cref="RestCall"/> judges.</summary>
internal static class GrainErrors
{
    /// <summary>Whether a call has certainly reached no node.</summary>
    public static bool IsUnsent(Exception error) => error is ConnectionFailedException;

    public static RequestError Of(Exception outage) => new()
    {
        Message = $"No node responded: {outage.Message.TrimEnd('.')}.",
        MayHaveTakenEffect = !IsUnsent(outage),
        Cause = outage,
    };

    public static RequestError Of(ErrorReply refusal)
    {
        var details = refusal.Details.TryGetValue("version", out var version)
            ? new ErrorDetails { Version = long.Parse(version, CultureInfo.InvariantCulture) }
            : null;
        var problem = new Problem(refusal.Message, refusal.Code, details);
        return RequestError.Of(ErrorMessages.StatusOf(refusal.Code), problem, url: "") with
        {
            RetryAfter = TimeSpan.FromMilliseconds(refusal.RetryAfterMs),
        };
    }

    /// <summary>Returns the error with which a call ends. Any code but E017 promises that nothing was changed.
    /// </summary>
    /// <param name="failure">The result of all tries.</param>
    /// <param name="refusal">The node's error for the last try; null if no node responded to it.</param>
    public static ErrorReply ReplyOf(RequestError failure, ErrorReply? refusal) => failure.MayHaveTakenEffect
        ? new ErrorReply(ErrorCodes.OutcomeUnknown, failure.ToString())
        : refusal ?? new ErrorReply(ErrorCodes.Unavailable, failure.Message);
}
