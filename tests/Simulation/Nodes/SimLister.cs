using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Simulation.Checkers.Jobs;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Runner;
using TimeMachine.Simulation.Workload;

namespace TimeMachine.Simulation.Nodes;

/// <summary>A client that lists the jobs of one group after the other, page by page, while a herd is due.</summary>
public sealed class SimLister(SimRun run, ClusterPlan plan, SimHerd herd, JobChecker jobs) : ISimProcess
{
    private const int PageJobs = 1_024;
    private const long RetryUs = 200_000;
    private const long BeforeUs = 5_000_000;
    private const long BehindUs = 30_000_000;

    /// <summary>For this long before and after the due time, one list follows the other without a pause.</summary>
    private const long BusyUs = 500_000;

    private const long PauseUsMax = 1_000_000;
    private readonly Draws _draws = run.World.Draws.Workload;
    private readonly SimRouter _router = new(run, plan, run.World.Draws.Workload.Next());
    private int _vnode;
    private long _nextUs = long.MaxValue;
    private long _passSinceUs;
    private int _herdCount;
    private JobKey _after;

    /// <summary>The client's machine.</summary>
    public SimHost Host { get; set; } = null!;

    private GroupId Group => GroupId.Of(new VNodeId(_vnode));

    /// <inheritdoc/>
    public void Start(in ProcessStart start)
    {
        _vnode = (int)_draws.Below(run.Swarm.VNodeCount);
        Host.SetTimerUs(_nextUs = herd.DueUs - BeforeUs);
    }

    /// <inheritdoc/>
    public void OnTimer()
    {
        if (run.World.NowUs >= _nextUs)
        {
            _nextUs = long.MaxValue;
            AskForPage();
        }

        _router.Advance(Host).ForEach(result => OnResult(result.Answer));
        _router.SetTimer(Host, _nextUs);
    }

    /// <inheritdoc/>
    public void OnMessage(in SimMessage message)
    {
        _router.OnMessage(Host, message);
        OnTimer();
    }

    private void AskForPage()
    {
        if (run.World.NowUs > herd.DueUs + BehindUs)
        {
            return;
        }

        if (_after.IsEmpty)
        {
            (_passSinceUs, _herdCount) = (run.World.NowUs, 0);
        }

        var range = new ListRange(JobPlan.Database, JobPlan.Collection) { RowsMax = PageJobs, ItemsMax = PageJobs };
        _router.Submit(Host, Group, new ListJobs { Range = range with { After = _after } }, token: 0);
    }

    private void OnResult(JobAnswer answer)
    {
        if (answer.Body is not ListPage<JobView> page)
        {
            _nextUs = run.World.NowUs + RetryUs;
            return;
        }

        Check(page);
        _after = page.Next;
        if (_after.IsEmpty)
        {
            CheckPass(Group);
            _vnode = (_vnode + 1) % run.Swarm.VNodeCount;
            if (Math.Abs(run.World.NowUs - herd.DueUs) > BusyUs)
            {
                _nextUs = run.World.NowUs + _draws.Below(PauseUsMax);
                return;
            }
        }

        AskForPage();
    }

    private void Check(ListPage<JobView> page)
    {
        run.World.Count(NodeCounters.ListedJobs, page.Items.Count);
        var last = _after;
        foreach (var job in page.Items)
        {
            if (!last.IsEmpty && job.Key <= last)
            {
                run.World.Violate("list-order", $"a list has {job.Key} behind {last}");
            }

            last = job.Key;
            _herdCount += IsOfHerd(job.Key) ? 1 : 0;
        }
    }

    /// <summary>Checks that the list has all jobs that were acknowledged before its first page was requested, unless
    /// they have been removed.</summary>
    private void CheckPass(GroupId group)
    {
        if (herd.WholeOf(group) is var (count, sinceUs) && sinceUs < _passSinceUs && count != _herdCount
            && (_herdCount > count || _herdCount < count - RemovedCountOf(group)))
        {
            run.World.Violate("list-misses", $"a list of group {group} has {_herdCount} of {count} jobs of the herd");
        }
    }

    private static bool IsOfHerd(JobKey key) => key.Bytes[(key.Bytes.LastIndexOf((byte)0) + 1)..].StartsWith("herd-"u8);

    private int RemovedCountOf(GroupId group) => jobs.Keys.Values.Count(key =>
        key.Group == group && key.RemovedAt != default && key.Key.Contains("/herd-", StringComparison.Ordinal));
}
