using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Simulation.Flow;

/// <summary>An applied command about one job. <paramref name="OpenClaim"/> is the job's claim before it, if any.
/// </summary>
internal sealed record FlowStep(
    GroupId Group, CommandNumber Number, KeyedCommand Command, JobAnswer Answer, CommandNumber OpenClaim)
{
    public JobKey Key => Command.Key;

    public long TimeMs => Command.Time.Value;

    public bool WasClaimed => OpenClaim != CommandNumber.None;

    public bool WritesVersion => Command is ClientCommand && Answer.Version == Number;

    public bool OpensClaim => Command is ClaimJob && Answer.IsOk;

    public bool EndsClaim =>
        (Command is RecordOutcome outcome && Answer.IsOk && outcome.Claim == OpenClaim) || WaitsForGap;

    /// <summary>Whether a claim has only ended the inherited one, because the lane's gap must follow that.</summary>
    public bool WaitsForGap => Command is ClaimJob && Answer is { Code: ErrorCode.TooLate, State: JobState.Retrying };

    /// <summary>Whether it ends a claim whose job may have reached a recipient.</summary>
    public bool CountsAttempt => Command switch
    {
        RecordOutcome outcome => EndsClaim && outcome is { Outcome: not OutcomeKind.Release, WroteNothing: false },
        _ => (OpensClaim && WasClaimed) || WaitsForGap,
    };

    /// <summary>Whether the version in the answer is finished now.</summary>
    public bool Finishes => Answer.IsOk && Command is CancelJob or GiveUpJob or EndJob or RecordOutcome
        && Answer.State is not (JobState.Scheduled or JobState.Claimed or JobState.Retrying);

    /// <summary>No time that this command sets for a job is later, apart from a trigger time and a gap.</summary>
    public long LatestMs => Math.Max(TimeMs, Command is RecordOutcome outcome ? outcome.Due.Value : 0);
}
