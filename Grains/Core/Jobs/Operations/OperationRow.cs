using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Search;

namespace TimeMachine.Core.Jobs.Operations;

/// <summary>A bulk operation and its progress in one vnode.</summary>
/// <remarks>Format: docs/formats/search.md.</remarks>
public sealed record OperationRow : IAnswerBody
{
    private const byte FirstVersion = 1;

    /// <summary>A row has this version only if it uses a lane field.</summary>
    private const byte LanesVersion = 2;

    public required OperationSpec Spec { get; init; }

    /// <summary>The command that started it. It covers the jobs that matched when this command was applied.</summary>
    public required CommandNumber Start { get; init; }

    /// <summary>The most jobs that it covers in this vnode.</summary>
    public required long Quota { get; init; }

    /// <summary>The position that its search has reached.</summary>
    public JobPosition Cursor { get; init; }

    /// <summary>The number of steps that were applied.</summary>
    public long StepCount { get; init; }

    public long ChangedCount { get; init; }

    /// <summary>The number of covered jobs for which the action was no longer possible.</summary>
    public long SkippedCount { get; init; }

    /// <summary>The number of its marks; see <see cref="OperationTable"/>.</summary>
    public long MarkCount { get; init; }

    /// <summary>The number of lanes that wait for its end; see <see cref="LaneBarriers"/>.</summary>
    public long BarrierCount { get; init; }

    /// <summary>Whether a run has skipped a job because it waits in a lane.</summary>
    public bool HasSkippedLane { get; init; }

    /// <summary>For a replay: the one trigger time that all its jobs with lanes get; 0 before the first step.</summary>
    public UnixMs ReplayTime { get; init; }

    /// <summary>Whether a client stopped it before it had changed all its jobs.</summary>
    public bool IsStopped { get; init; }

    /// <summary>When it changed its last job or was stopped; 0 until then.</summary>
    public UnixMs FinishedAt { get; init; }

    /// <summary>Whether the leader still has to propose steps. A finished operation may have marks to remove.</summary>
    public bool NeedsSteps => HasJobsLeft || BarrierCount > 0;

    public bool IsFinished => FinishedAt != default;

    internal long QuotaLeft => IsStopped ? 0 : Quota - ChangedCount - SkippedCount;

    /// <summary>Whether its steps still contain jobs. Later ones contain the lanes that it has blocked.</summary>
    internal bool HasJobsLeft => Cursor != JobPosition.End || MarkCount > 0;

    internal bool IsChanging => HasJobsLeft && QuotaLeft > 0;

    private bool HasLanes => BarrierCount > 0 || HasSkippedLane || ReplayTime != default;

    internal static OperationRow Read(ref ByteReader reader)
    {
        var hasLanes = reader.Closed(FirstVersion, LanesVersion) == LanesVersion;
        return new OperationRow
        {
            Spec = OperationSpec.Read(ref reader),
            Start = reader.Number(),
            Quota = reader.VarI64(),
            Cursor = JobPosition.Read(ref reader),
            StepCount = reader.VarI64(),
            ChangedCount = reader.VarI64(),
            SkippedCount = reader.VarI64(),
            MarkCount = reader.VarI64(),
            IsStopped = reader.Bool(),
            FinishedAt = reader.Time(),
            BarrierCount = hasLanes ? reader.VarI64() : 0,
            HasSkippedLane = hasLanes && reader.Bool(),
            ReplayTime = hasLanes ? reader.Time() : default,
        };
    }

    /// <summary>Ends the search if the operation may change no further job, and records the finish time.</summary>
    internal OperationRow Settled(UnixMs time) => IsFinished || (QuotaLeft > 0 && NeedsSteps)
        ? this
        : this with { Cursor = JobPosition.End, FinishedAt = new UnixMs(Math.Max(1, time.Value)) };

    public void Write(ByteWriter writer)
    {
        writer.U8(HasLanes ? LanesVersion : FirstVersion);
        Spec.Write(writer);
        writer.VarI64(Start.Value);
        writer.VarI64(Quota);
        Cursor.Write(writer);
        writer.VarI64(StepCount);
        writer.VarI64(ChangedCount);
        writer.VarI64(SkippedCount);
        writer.VarI64(MarkCount);
        writer.Bool(IsStopped);
        writer.VarI64(FinishedAt.Value);
        if (HasLanes)
        {
            writer.VarI64(BarrierCount);
            writer.Bool(HasSkippedLane);
            writer.VarI64(ReplayTime.Value);
        }
    }
}
