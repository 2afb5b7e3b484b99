using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;

namespace TimeMachine.Simulation.SlowDisks;

/// <summary>Stalls all disks, then slows all of them down, and then only one. It checks the rules that begin with
/// <c>slow-disk-</c>, which docs/develop/invariants.md lists.</summary>
internal sealed class SlowDiskScript : IEventTarget, IChecker
{
    private const long TickUs = 10_000;
    private const long EvictionUs = 2_000_000;
    private const long SlowUs = 200_000;

    /// <summary>Jobs are on time again this long after the first job that was due beside the slow disk.</summary>
    private const int RecoveryMs = 2_000;

    /// <summary>Less than one wait for the slow disk.</summary>
    private const long LateUsMax = 150_000;

    /// <summary>The health names the disk this long after that first job.</summary>
    private const int ReportedMs = 5_000;

    private const int ClearedMs = 10_000;
    private const int IdleMs = 10_000;

    /// <summary>The syncs of an idle node in <see cref="IdleMs"/>. It may still move a floor, or list its groups.
    /// </summary>
    private const int IdleSyncsMax = 6;

    private static readonly Counter LateJudged = Counter.Judged("slow-disk-late");
    private readonly SlowCluster _cluster;
    private readonly SteadyJobs _jobs;
    private readonly Draws _draws;
    private readonly IEnumerator<Wait> _waits;
    private long _nextEvictionUs;
    private long _onTimeFromUs = long.MaxValue;
    private long _latestArrivedDueUs;

    public SlowDiskScript(SlowCluster cluster, SteadyJobs jobs, Draws draws)
    {
        _cluster = cluster;
        _jobs = jobs;
        _draws = draws;
        _waits = Begin().Concat(StallAll()).Concat(SlowAll()).Concat(SlowOne()).Concat(Rest()).GetEnumerator();
        _waits.MoveNext();
        World.Schedule(TickUs, this, 0);
    }

    public int Address => -15;

    private World World => _cluster.Run.World;

    public void OnEvent(in SimEvent simEvent)
    {
        CheckJobs();
        if (World.NowUs >= _nextEvictionUs)
        {
            _nextEvictionUs = World.NowUs + EvictionUs;
            _cluster.EvictRows();
        }

        if (_waits.Current.IsOver() && !_waits.MoveNext())
        {
            World.Stop();
        }

        World.Schedule(World.NowUs + TickUs, this, 0);
    }

    public void AfterEvent(World world, int address)
    {
        // The rules are checked at each tick.
    }

    /// <summary>Called only if the script has not ended the run.</summary>
    public void AtEnd(World world) => world.Violate("routine-stuck", $"the run still waits for {_waits.Current.Name}");

    private IEnumerable<Wait> Begin()
    {
        yield return new("the route", () => _jobs.HasRoute && _cluster.IsGreen);
        _jobs.IsCreating = true;
        long terms;
        do
        {
            terms = _cluster.TermSum;
            yield return Pause(SteadyJobs.DelayMs);
        }
        while (terms != _cluster.TermSum);
    }

    /// <summary>The disks do not recover at exactly the same moment.</summary>
    private IEnumerable<Wait> StallAll()
    {
        var terms = _cluster.TermSum;
        var stallMs = _draws.Between(300, 4_000);
        var endUs = World.NowUs + (stallMs * 1_000);
        World.Trace($"all disks stall for {stallMs} ms");
        _cluster.Nodes.ForEach(node => SlowCluster.Stall(node, endUs + _draws.Below(200_000)));
        yield return Pause(stallMs + 7_000);
        CheckLeaders(terms, $"a stall of all disks for {stallMs} ms");
    }

    /// <summary>Each operation takes between half and one and a half of the mean.</summary>
    private IEnumerable<Wait> SlowAll()
    {
        var terms = _cluster.TermSum;
        var meanUs = _draws.Between(60_000, 300_000);
        World.Trace($"all disks need {meanUs} us");
        for (var endUs = World.NowUs + 10_000_000; World.NowUs < endUs;)
        {
            _cluster.Nodes.ForEach(node => _cluster.Slow(node, _draws.Between(meanUs / 2, meanUs * 3 / 2)));
            yield return Pause(0);
        }

        _cluster.Nodes.ForEach(node => _cluster.Slow(node, addedUs: 0));
        yield return Pause(ClearedMs);
        CheckLeaders(terms, $"disks that all need about {meanUs / 1_000} ms");
    }

    private IEnumerable<Wait> SlowOne()
    {
        var node = _draws.Pick(_cluster.Nodes.FindAll(SlowCluster.Leads));
        var beginUs = World.NowUs;
        World.Trace($"the disk of node {node.Host.Address} is slow");
        _cluster.Slow(node, SlowUs);

        yield return new("a job beside the slow disk", () => _latestArrivedDueUs > beginUs);
        if (_cluster.Nodes.Count > 1)
        {
            _onTimeFromUs = World.NowUs + (RecoveryMs * 1_000);
        }

        yield return Pause(ReportedMs);
        var terms = _cluster.TermSum;
        for (var second = 0; second < 15; second++)
        {
            CheckReported(node);
            yield return Pause(1_000);
        }

        CheckLeaders(terms, "a disk that stays slow");
        _jobs.IsCreating = false;
        yield return Pause(SteadyJobs.DelayMs + 1_000);
        _cluster.Slow(node, addedUs: 0);
        yield return Pause(ClearedMs);
        if (!_cluster.IsGreen || !SlowCluster.Leads(node))
        {
            World.Violate("slow-disk-uncleared", $"node {node.Host.Address} leads nothing, or the health is not green");
        }
    }

    private IEnumerable<Wait> Rest()
    {
        yield return new("the last job", () => _jobs.Awaited.Count == 0);
        yield return Pause(IdleMs);
        var before = _cluster.SyncedBatchSum;
        yield return Pause(IdleMs);
        var syncCount = _cluster.SyncedBatchSum - before;
        if (syncCount > IdleSyncsMax * _cluster.Nodes.Count)
        {
            World.Violate("slow-disk-idle", $"the idle nodes have synced {syncCount} times in {IdleMs} ms");
        }
    }

    private void CheckJobs()
    {
        foreach (var dueUs in _jobs.TakeArrivals())
        {
            _latestArrivedDueUs = Math.Max(_latestArrivedDueUs, dueUs);
            World.Count(LateJudged, dueUs >= _onTimeFromUs ? 1 : 0);
        }

        foreach (var (key, dueUs) in _jobs.Awaited)
        {
            if (dueUs >= _onTimeFromUs && World.NowUs - dueUs > LateUsMax)
            {
                World.Violate("slow-disk-late", $"{key} has not arrived {LateUsMax / 1_000} ms after its time");
            }
        }
    }

    private void CheckLeaders(long termsBefore, string cause)
    {
        if (_cluster.TermSum != termsBefore)
        {
            World.Violate("slow-disk-flap", $"{_cluster.TermSum - termsBefore} elections followed {cause}");
        }
    }

    private void CheckReported(SimNode node)
    {
        var text = _cluster.SlowText;
        if (!text.EndsWith($": {_cluster.NameOf(node)}.", StringComparison.Ordinal))
        {
            World.Violate("slow-disk-unreported", $"the health says '{text}' about {_cluster.NameOf(node)}");
        }
    }

    private Wait Pause(long milliseconds)
    {
        var endUs = World.NowUs + (milliseconds * 1_000);
        return new("some time", () => World.NowUs >= endUs);
    }
}
