using TimeMachine.Core.Triggering;

namespace TimeMachine.Grains.Delivery.Http;

/// <summary>Maps a status code to its meaning for the job and its route.</summary>
internal static class StatusVerdict
{
    public static AttemptVerdict Of(int status) => status switch
    {
        >= 200 and < 300 => AttemptVerdict.Done,
        410 => AttemptVerdict.Never,
        429 or 502 or 503 or 504 => AttemptVerdict.HoldRoute,
        _ => AttemptVerdict.Retry,
    };
}
