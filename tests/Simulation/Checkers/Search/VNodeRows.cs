using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Checkers.Jobs;
using TimeMachine.Simulation.Flow;
using TimeMachine.Simulation.Hours;
using TimeMachine.Simulation.Rows;
using TimeMachine.Simulation.Workers;
using TimeMachine.Simulation.Workload;

namespace TimeMachine.Simulation.Checkers.Search;

/// <summary>The jobs of a vnode after all entries that any replica has applied. They come from a further replica that
/// no fault affects. They are read only by id, never through an index or a counter.</summary>
public sealed class VNodeRows
{
    private static readonly JobOptions Options = new() { DrawnAgeMs = JobCheckOptions.DrawnAgeMs };
    private readonly MemoryRowStore _store = new();
    private readonly ApplyOutput _output = new();
    private readonly Dictionary<JobKey, JobView> _jobs = [];
    private readonly List<(LogIndex Index, JobKey Key)> _changes = [];
    private readonly HashSet<JobKey> _read = [];

    /// <summary>Makes the rows of a vnode whose log is empty.</summary>
    public VNodeRows(GroupId group) => (Group, Machine) = (group, JobStateMachine.Load(_store, Options));

    /// <summary>The vnode's group.</summary>
    public GroupId Group { get; }

    /// <summary>The state machine of the further replica.</summary>
    public JobStateMachine Machine { get; }

    /// <summary>All jobs, in no particular order.</summary>
    public IEnumerable<JobView> Jobs => _jobs.Values;

    /// <summary>The jobs that the last entry has removed (sign -1) and added (sign 1). A change does both.</summary>
    public List<(JobView Job, int Sign)> LastChanges { get; } = [];

    /// <summary>Returns the key of each change of a job after an entry. A key may occur more than once.</summary>
    public List<JobKey> ChangesAfter(LogIndex index) =>
        [.. _changes.Skip(_changes.FindLastIndex(change => change.Index <= index) + 1).Select(change => change.Key)];

    /// <summary>Applies the next entry, and reads the jobs that it may have changed.</summary>
    public void Apply(Term term, IReadOnlyList<JobCommand> commands, ReadOnlyMemory<byte> payload)
    {
        var floors = Machine.PurgeFilter;
        _output.Clear();
        LastChanges.Clear();
        _read.Clear();
        Machine.Apply(
            Machine.Applied + 1, term, payload.IsEmpty ? EntryKind.Empty : EntryKind.Commands, payload, _output);
        foreach (var command in commands)
        {
            if (command is KeyedCommand keyed)
            {
                Read(keyed.Key);
            }
        }

        _output.Effects.ForEach(effect => Read(effect.Key));
        _output.ScheduleEvents.ForEach(happened => Read(happened.Key));
        _output.Covered.ForEach(covered => Read(covered.Key));
        if (floors != Machine.PurgeFilter)
        {
            Jobs.Where(job => MayBeOver(job, Machine.PurgeFilter)).ToList().ForEach(job => Read(job.Key));
        }
    }

    /// <summary>Returns whether a job finished before one of the floors of the retention.</summary>
    public static bool MayBeOver(JobView job, PurgeFilter floors) =>
        job.EndedAt != default && (job.EndedAt < floors.FinishedFloor || job.EndedAt < floors.DeadFloor);

    /// <summary>Returns the state after the first commands of the next entry.</summary>
    public JobStateMachine StateAfter(IReadOnlyList<JobCommand> commands, int count)
    {
        if (count == 0)
        {
            return Machine;
        }

        var batch = new CommandBatch();
        Invariant.Require(commands.Take(count).All(batch.TryAdd));
        Machine.WriteCheckpoint();
        var copy = JobStateMachine.Load(_store.Clone(), Options);
        copy.Apply(copy.Applied + 1, default, EntryKind.Commands, batch.Payload.ToArray(), new ApplyOutput());
        return copy;
    }

    /// <summary>Returns all jobs after the first commands of the next entry.</summary>
    public IEnumerable<JobView> JobsAfter(IReadOnlyList<JobCommand> commands, int count) =>
        JobsOf(StateAfter(commands, count));

    /// <summary>Returns all jobs of a state that <see cref="StateAfter"/> has returned.</summary>
    public IEnumerable<JobView> JobsOf(JobStateMachine state)
    {
        var all = new ListRange(JobPlan.Database, Collection: "")
        {
            RowsMax = int.MaxValue,
            ItemsMax = int.MaxValue,
            BytesMax = int.MaxValue,
        };
        return state == Machine
            ? Jobs
            : ((ListPage<JobView>)new ListJobs { Range = all }.Read(state).Last()?.Body!).Items;
    }

    private void Read(JobKey key)
    {
        if (key.IsEmpty || WorkPlan.Has(key) || FlowPlan.Has(key) || HoursPlan.Has(key) || !_read.Add(key))
        {
            return;
        }

        var (old, job) = (_jobs.GetValueOrDefault(key), Machine.Get(key));
        if (JobOracle.IsSame(old, job))
        {
            return;
        }

        _changes.Add((Machine.Applied, key));
        if (old is not null)
        {
            LastChanges.Add((old, -1));
            _jobs.Remove(key);
        }

        if (job is not null)
        {
            LastChanges.Add((job, 1));
            _jobs.Add(key, job);
        }
    }
}
