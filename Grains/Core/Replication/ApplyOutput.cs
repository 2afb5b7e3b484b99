using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Changes;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Replication;

/// <summary>The response to the command at <paramref name="Position"/> in an entry.</summary>
public readonly record struct CommandAnswer(int Position, JobAnswer Answer);

/// <summary>The output of applying an entry. The caller owns and reuses it.</summary>
public sealed class ApplyOutput
{
    /// <summary>One response per command, in order.</summary>
    public List<CommandAnswer> Answers { get; } = [];

    /// <summary>The changes that the leader passes to its trigger engine.</summary>
    public List<JobEffect> Effects { get; } = [];

    /// <summary>Jobs that became dead or unknown, for the leader's metrics.</summary>
    public List<UndeliveredJob> Undelivered { get; } = [];

    /// <summary>What happened to schedules and their jobs, in order.</summary>
    public List<ScheduleEvent> ScheduleEvents { get; } = [];

    /// <summary>The jobs that bulk operations have handled, in order.</summary>
    public List<CoveredJob> Covered { get; } = [];

    /// <summary>The new states and versions of jobs, for event streams.</summary>
    public AppliedChanges Changes { get; } = new();

    /// <summary>How many jobs were created, for the leader's metrics.</summary>
    public int CreatedCount { get; set; }

    /// <summary>How many jobs were read to build the search index, at most.</summary>
    public int IndexedCount { get; set; }

    /// <summary>Whether a floor of finished jobs has stopped early only to keep the entry's work small.</summary>
    public bool IsRetentionCatchingUp { get; set; }

    /// <summary>Empties the lists and resets the counts.</summary>
    public void Clear()
    {
        Answers.Clear();
        Effects.Clear();
        Undelivered.Clear();
        ScheduleEvents.Clear();
        Covered.Clear();
        Changes.Clear();
        CreatedCount = 0;
        IndexedCount = 0;
        IsRetentionCatchingUp = false;
    }
}
