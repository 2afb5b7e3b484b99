using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Checkers.Jobs;
using TimeMachine.Simulation.Faults;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;
using TimeMachine.Simulation.Workload;

namespace TimeMachine.Simulation.Nodes;

/// <summary>Passes the checkers' verdicts to the run, and makes the final checks at its end.</summary>
public sealed class RunJudge : IChecker
{
    private static readonly Counter CatchUpJudged = Counter.Judged("not-caught-up");
    private static readonly Counter LargeRuns = Counter.Reach("runs of a useful size");
    private readonly SimRun _run;
    private readonly SimObserver _observer;
    private readonly ClientLoad _load;
    private readonly IReadOnlyList<SimNode> _nodes;
    private readonly ClusterDriver _driver;
    private const long FinalGetsUs = 10_000_000;
    private const long LosslessUs = 60_000_000;
    private const long EventsMin = 20_000;
    private const long VirtualUsMin = 600_000_000;
    private const long JobsMin = 500;
    private long _calmUs;
    private bool _isLossless;
    private bool _areFinalGetsSent;

    /// <summary>Makes the judge.</summary>
    public RunJudge(
        SimRun run, SimObserver observer, ClientLoad load, ClusterDriver driver, IReadOnlyList<SimNode> nodes)
    {
        _run = run;
        _observer = observer;
        _load = load;
        _nodes = nodes;
        ArgumentNullException.ThrowIfNull(driver);
        _driver = driver;
        driver.FaultsOver = () =>
        {
            _calmUs = observer.Violations.NowUs;
            observer.Recipients.Calm();
            Admin!.IsCalm = true;
        };
    }

    /// <summary>The admin, who resumes what is paused once the faults are over.</summary>
    public SimAdmin? Admin { get; init; }

    /// <summary>The client that creates many jobs at once, if the run has one.</summary>
    public SimHerd? Herd { get; init; }

    /// <summary>The clients.</summary>
    public IReadOnlyList<SimClient> Clients { get; init; } = [];

    /// <inheritdoc/>
    public void AfterEvent(World world, int address)
    {
        // The rules lease-late and lane-late judge the last jobs of a run, and a lost message may delay any job.
        if (!_isLossless && _run.World.NowUs >= _run.Swarm.EndUs - LosslessUs)
        {
            _isLossless = true;
            _run.Network.EndUsualLoss();
        }

        if (!_areFinalGetsSent && _run.World.NowUs >= _run.Swarm.EndUs - FinalGetsUs)
        {
            _areFinalGetsSent = true;
            var number = 0;
            foreach (var get in _load.FinalGets())
            {
                Clients[number++ % Clients.Count].Submit(get);
            }
        }
    }

    /// <inheritdoc/>
    public void AtEnd(World world)
    {
        ArgumentNullException.ThrowIfNull(world);
        _driver.CheckPlan();
        foreach (var node in _nodes)
        {
            world.Count(node.MayBeForgotten ? Excuses.ForgottenDisk : CatchUpJudged, node.Core is null ? 0 : 1);
            node.CheckSlots();
            node.CheckLevel();
            node.CheckIndexes();
            node.CheckRepaired();
            CheckLogSize(world, node);
            world.Trace($"node {node.Host.Address}: {node.Core?.Describe(node.Host.Clock.Mono) ?? "down"}");
            foreach (var raft in node.Core?.Engine.Groups ?? [])
            {
                var members = string.Join(' ', raft.Configuration.Members.ToArray());
                world.Trace($"  group {raft.Group} replica {raft.Self} {raft.Role} term {raft.Term} vote {raft.Vote}");
                world.Trace($"    leader {raft.Leader} commit {raft.CommitIndex} persisted {raft.PersistedIndex}");
                world.Trace($"    applied {raft.AppliedIndex} last {raft.Log.LastIndex}/{raft.Log.LastTerm} {members}");
            }
        }

        _observer.CheckQuiet(_nodes.Where(static node => node.Core is not null && !node.MayBeForgotten)
            .SelectMany(static node => node.Watches.Values));
        var figures = _observer.Jobs.CheckEnd([.. _load.Operations, .. Herd?.Operations ?? []], _calmUs);
        var now = new UnixMs((_observer.Violations.NowUs + world.CommonClock.OffsetUs) / 1_000);
        _observer.Jobs.Schedules.CheckEnd(now);
        _observer.Jobs.Alerts.CheckEnd(now);
        _observer.Jobs.Operations.CheckEnd();
        _observer.Jobs.Leases.CheckEnd();
        _observer.Jobs.Flow.CheckEnd();
        _observer.Jobs.Hours.CheckEnd();
        world.Count(NodeCounters.Jobs, figures.Jobs);
        CountDuplicates(world);
        _observer.Reach.PublishTo(world.Counters);
        world.Count(NodeCounters.HerdJobs, _run.Swarm.HerdSize);
        world.Count(LargeRuns, IsLarge(world, figures.Jobs) ? 1 : 0);
        if (Herd is { LeftCount: > 0 and var leftCount })
        {
            world.Violate("herd-refused", $"{leftCount} jobs of the herd were never acknowledged");
        }

        Invariant.Require(_run.World == world);
    }

    /// <summary>A log may exceed its configured size to escape a deadlock, but it must not keep growing.</summary>
    private void CheckLogSize(World world, SimNode node)
    {
        var (slotCount, disk) = (node.Host.LogDisk.Slots.Count, _run.Swarm.LogDisk);
        if (slotCount >= disk.SlotsLimit)
        {
            world.Violate("log-grown", $"node {node.Host.Address} has {slotCount} slots instead of {disk.SlotsMax}");
        }
    }

    /// <summary>Returns whether the run was large enough to be a useful test.</summary>
    private bool IsLarge(World world, long jobCount)
    {
        var faultKinds = FaultCounters.Drawn.Count(counter => world.Counters[counter] > 0);
        return world.EventCount >= EventsMin && world.NowUs >= VirtualUsMin
            && jobCount >= JobsMin && (faultKinds >= Swarming.FaultKindsMin || _run.Swarm.HasLargeHerd);
    }

    private void CountDuplicates(World world)
    {
        var duplicates = _observer.Jobs.Duplicates;
        world.Count(NodeCounters.Duplicates, duplicates.Total);
        world.Count(NodeCounters.DuplicatesBound, duplicates.Bound);
        world.Count(NodeCounters.DuplicatesUnexplained, duplicates.Of(DuplicateCause.None));
        for (var i = 0; i < DuplicateFigures.Causes.Length; i++)
        {
            var cause = DuplicateFigures.Causes[i];
            world.Count(NodeCounters.DuplicatesByCause[i], duplicates.Of(cause));
            world.Count(NodeCounters.DuplicatesBoundByCause[i], duplicates.BoundOf(cause));
        }
    }
}
