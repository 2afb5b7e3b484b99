using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Grains.Activities;

/// <summary>The figures that one attempt adds to a history.</summary>
/// <param name="HasSucceeded">Whether the recipient or worker has accepted the job.</param>
/// <param name="LatenessMs">Null if the attempt had no connection.</param>
/// <param name="DurationMs">Null if it had no connection, or if it is unknown when its worker stopped.</param>
internal readonly record struct CountedAttempt(bool HasSucceeded, long? LatenessMs, int? DurationMs)
{
    public static CountedAttempt Of(in AttemptResult result, long? latenessMs)
    {
        var isTimed = latenessMs is not null
            && result.Error is not (AttemptError.LeaseExpired or AttemptError.LeaderLost);
        return new(result.Verdict == AttemptVerdict.Done, latenessMs, isTimed ? result.DurationMs : null);
    }
}
