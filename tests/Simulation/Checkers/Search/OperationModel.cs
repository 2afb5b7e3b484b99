using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Simulation.Checkers.Search;

/// <summary>The expected progress of one bulk operation in one vnode.</summary>
internal sealed class OperationModel(GroupId group, CommandNumber start, PutOperation first)
{
    public CommandNumber Start => start;

    public PutOperation First => first;

    /// <summary>The jobs that matched at the start and have not been handled, as they were then.</summary>
    public required Dictionary<JobKey, JobView> Owed { get; init; }

    /// <summary>The owed jobs whose retention has ended. The operation may leave them out.</summary>
    public HashSet<JobKey> Lapsed { get; } = [];

    /// <summary>The versions to which a cancel or a delete has followed its owed jobs.</summary>
    public Dictionary<JobKey, CommandNumber> Followed { get; } = [];

    public long ChangedCount { get; set; }

    public long SkippedCount { get; set; }

    public bool IsStopped { get; set; }

    public bool IsFinished { get; set; }

    public long QuotaLeft => IsStopped ? 0 : first.Quota - ChangedCount - SkippedCount;

    public override string ToString() => $"operation {start} ({first.Spec.Action}) of group {group}";
}
