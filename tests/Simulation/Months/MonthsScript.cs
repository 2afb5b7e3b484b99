using TimeMachine.Core.Cluster;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Runner;

namespace TimeMachine.Simulation.Months;

/// <summary>Lets months pass. The nodes run until they are healthy and idle. Then all are frozen, and time skips to the
/// next job, fault or step of a scrub or an erasure. Only <see cref="LeftoverRows"/> keeps idle nodes awake.</summary>
internal sealed class MonthsScript(
    SimRun run, ClusterPlan plan, List<SimNode> nodes, MonthsClient client, DistantJobs jobs) : IEventTarget
{
    private const long PollUs = 250_000;
    private const long WaitUsMax = 120_000_000;
    private const long SkipUsMin = 60_000_000;
    private const long SkipUsMax = MonthsSetup.DayUs / 2;

    /// <summary>The nodes wake this long before a job is due, so that they could send it early.</summary>
    private const long LeadUs = 3_000_000;

    private const long LateUsMax = 30_000_000;
    private readonly MonthsFaults _faults = new(run, nodes);
    private readonly LeftoverRows _leftovers = new(run.World, client, nodes, run.Swarm.VNodeCount);
    private IEnumerator<Wait> _waits = null!;
    private long _waitingSinceUs;

    public int Address => -21;

    private World World => run.World;

    public void Begin()
    {
        _waits = Steps().SelectMany(static step => step).GetEnumerator();
        _waits.MoveNext();
        World.Schedule(PollUs, this, 0);
    }

    public void OnEvent(in SimEvent simEvent)
    {
        if (_waits.Current.IsOver())
        {
            if (!_waits.MoveNext())
            {
                World.Stop();
            }

            _waitingSinceUs = World.NowUs;
        }
        else if (World.NowUs - _waitingSinceUs > WaitUsMax)
        {
            World.Violate("routine-stuck", $"the script still waits for {_waits.Current.Name}");
        }

        if (World.NowUs - jobs.NextDueUs > LateUsMax)
        {
            World.Violate("late-after-months", $"a job that was due at {jobs.NextDueUs} us has not arrived");
        }

        World.Schedule(World.NowUs + PollUs, this, 0);
    }

    private IEnumerable<IEnumerable<Wait>> Steps()
    {
        yield return [Healthy()];
        jobs.CreateRoute();
        _leftovers.CreateRoute();
        yield return [Responses()];
        jobs.CreateAll();
        _leftovers.CreateLeftovers();
        yield return [Responses()];
        yield return _leftovers.AwaitFences();
        while (World.NowUs < MonthsSetup.SpanUs)
        {
            yield return [IdleStores()];
            yield return Sleep();
            yield return [Healthy()];
            if (_faults.TryStrike())
            {
                yield return [Healthy()];
            }

            yield return [new("the due jobs", () => jobs.NextDueUs > World.NowUs + LeadUs)];
            nodes.ForEach(CheckErasure);
            _leftovers.CheckKept();
            if (_leftovers.IsDue)
            {
                yield return _leftovers.AwaitOperations();
                yield return [Healthy()];
            }
        }

        jobs.ReadAll();
        _leftovers.StartAgain();
        yield return [Responses()];
    }

    /// <summary>Skipped time counts against unnoticed damage, because the nodes have chosen to wait.</summary>
    private IEnumerable<Wait> Sleep()
    {
        var untilStepUs = Math.Clamp(nodes.Min(NextStepUs) - World.NowUs, SkipUsMin, SkipUsMax);
        var endUs = Math.Min(World.NowUs + untilStepUs, Math.Min(_faults.NextUs, jobs.NextDueUs - LeadUs));
        var skipUs = Math.Max(0, endUs - World.NowUs);
        nodes.ForEach(node => node.Cold.Age(node.Core!, skipUs, isCalm: true));
        nodes.ForEach(static node => node.Host.Freeze());
        World.Skip(skipUs);
        World.Count(RunFigures.SkippedUs, skipUs);

        // The periodic checks must find the nodes frozen, or they would count the skipped time against them.
        yield return new Wait("the overdue events", static () => true);
        nodes.ForEach(node => node.Host.Thaw(timerFirst: World.Draws.Faults.Chance(1, 2)));
    }

    private static long NextStepUs(SimNode node) => node.Host.Clock.TrueUsAt(node.Loop!.Passes.NextDeadline);

    private void CheckErasure(SimNode node)
    {
        var passes = node.Loop!.Passes;
        if (passes.ErasureAgeMs > passes.Options.ErasureMs)
        {
            World.Violate("erasure-late", $"the erasure age of node {node.Name} is {passes.ErasureAgeMs} ms");
        }
    }

    /// <summary>A checkpoint makes no progress while its node is frozen. An erasure that waits for it would time out.
    /// </summary>
    private Wait IdleStores() => new("idle stores", () => !nodes.Exists(static node => node.Background.WritesStores));

    private Wait Responses() => new("the responses", () => client.IsIdle);

    private Wait Healthy() => new("a healthy cluster", () => nodes.TrueForAll(static node => node.Core is not null)
        && ClusterHealth.Of(plan.ForKeeper, new(nodes.Select(static node => node.Report()))).Status
            == HealthStatus.Green);
}
