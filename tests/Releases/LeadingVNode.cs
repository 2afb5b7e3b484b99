using TimeMachine.Core.Jobs;
using TimeMachine.Core.Primitives;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Rows;

namespace TimeMachine.Releases;

/// <summary>The state from which the next commands of a log are chosen, so that most of them have an effect.</summary>
internal sealed class LeadingVNode(Dice dice)
{
    private const int RecentJobsMax = 24;

    /// <summary>Gives a bulk operation small steps.</summary>
    private static readonly JobOptions Options = new() { SearchRowsMax = 16 };

    private readonly List<JobKey> _recentJobs = [];
    private readonly bool _keepsDead = dice.OneIn(2);

    public JobStateMachine Machine { get; } = JobStateMachine.Load(new MemoryRowStore(), Options);

    public ApplyContext State => Machine.VNode;

    public UnixMs Now { get; set; } = new(1_800_000_000_000);

    /// <summary>The revision of the route table, which each deleted route raises.</summary>
    public CommandNumber RouteRevision { get; set; } = new(1);

    /// <summary>In some logs, dead and unknown jobs have no retention.</summary>
    public DatabaseTerms UsualTerms => new(0, _keepsDead ? DatabaseTerms.Endless - Now : 0);

    public static RouteKey RouteOf(string name) => RouteKey.Of("shop", name);

    public void Apply(byte[] payload)
    {
        var output = new ApplyOutput();
        Machine.Apply(Machine.Applied + 1, new Term(1), EntryKind.Commands, payload, output);
        output.Effects.ForEach(effect => Remember(effect.Key));
    }

    public void Remember(JobKey job)
    {
        _recentJobs.Remove(job);
        _recentJobs.Add(job);
        _recentJobs.RemoveRange(0, Math.Max(0, _recentJobs.Count - RecentJobsMax));
    }

    /// <summary>Returns one of the recently changed jobs that meet a condition; null if there is none.</summary>
    public (JobKey Key, JobRow Row)? PickJob(Func<JobRow, bool> condition)
    {
        var keys = _recentJobs.FindAll(key => State.Jobs.Find(key) is { } row && condition(row));
        var key = dice.PickFrom(keys);
        return keys.Count == 0 ? null : (key, State.Jobs.Find(key)!);
    }

    /// <summary>Returns the terms of a database that is sometimes full, or has another retention.</summary>
    public DatabaseTerms NextTerms() => !dice.OneIn(20) ? UsualTerms : dice.Pick(
        new DatabaseTerms(60_000, 120_000),
        new DatabaseTerms(0, 0, ErrorCode.DatabaseJobsFull),
        new DatabaseTerms(0, 0, ErrorCode.DatabaseBytesFull));
}
