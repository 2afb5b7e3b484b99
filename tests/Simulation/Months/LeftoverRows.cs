using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Node;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Simulation.Clocks;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Lateness;
using TimeMachine.Simulation.Nodes;

namespace TimeMachine.Simulation.Months;

/// <summary>Leaves a finished bulk operation and the fence of a deleted route on each vnode, and checks that all
/// replicas forget them in time, without another operation or deletion.</summary>
internal sealed class LeftoverRows(World world, MonthsClient client, List<SimNode> nodes, int vnodeCount)
{
    private const long MinuteUs = TimeSpan.MicrosecondsPerMinute;
    private const long FenceUsMax = 30 * MinuteUs;

    /// <summary>Skipped time looks like a stop, after which a vnode delays the expiry for two hours.</summary>
    private const long OperationUsMax = 180 * MinuteUs;

    private static readonly long KeptUs = new ScrubOptions().CopyMs * 1_000;
    private static readonly Route Gone = WebhookKinds.Hook("gone");
    private static readonly Counter JudgedEarly = Counter.Judged("forget-early");
    private static readonly Counter JudgedLate = Counter.Judged("forget-late");
    private static readonly Counter JudgedRepeats = Counter.Judged("forget-repeats");
    private OperationSpec _spec = null!;
    private long _dueUs = long.MaxValue;

    /// <summary>Whether the operation's time is over, and <see cref="AwaitOperations"/> has not run yet.</summary>
    public bool IsDue => world.NowUs >= _dueUs;

    private IEnumerable<GroupId> Groups =>
        Enumerable.Range(0, vnodeCount).Select(static number => GroupId.Of(new VNodeId(number)));

    public void CreateRoute() => client.Submit(new PutRoute { Route = Gone });

    public void CreateLeftovers()
    {
        _dueUs = world.NowUs + KeptUs;
        _spec = new OperationSpec
        {
            Id = 1,
            Action = BulkAction.Cancel,
            Filter = new JobFilter { Database = Gone.Key.Database, IdPrefix = "gone-", States = StateSet.Unfinished },
            CreatedAt = new UnixMs(SimClock.EpochMs + (world.NowUs / 1_000)),
        };
        client.Submit(new MarkRouteDeleting { Key = Gone.Key });
        Start(client.MustSucceed("the bulk operation"));
    }

    /// <summary>Keeps the nodes awake until the fences must be gone.</summary>
    public IEnumerable<Wait> AwaitFences()
    {
        // A vnode forgets a fence by raising its floor above it.
        var floor = Replicas().Max(static jobs => jobs.RouteFloor);
        foreach (var wait in Minutes(FenceUsMax))
        {
            yield return wait;
        }

        RequireForgotten(jobs => jobs.RouteFloor > floor, "the fence");
    }

    /// <summary>Checks that no vnode has forgotten the operation before its time. A rebuilt replica may lack it.
    /// </summary>
    public void CheckKept()
    {
        if (_dueUs == long.MaxValue || world.NowUs > _dueUs - MinuteUs)
        {
            return;
        }

        world.Count(JudgedEarly);
        foreach (var group in Groups.Where(group => ReplicasOf(group).All(IsWithoutOperation)))
        {
            world.Violate("forget-early", $"group {group} has forgotten the operation");
        }
    }

    /// <summary>Keeps the nodes awake until the operation is gone.</summary>
    public IEnumerable<Wait> AwaitOperations()
    {
        _dueUs = long.MaxValue;
        foreach (var wait in Minutes(OperationUsMax).TakeWhile(_ => !Replicas().All(IsWithoutOperation)))
        {
            yield return wait;
        }

        RequireForgotten(IsWithoutOperation, "the operation");
    }

    /// <summary>Repeats the start of the forgotten operation, as a delayed request would.</summary>
    public void StartAgain() => Start(answer =>
    {
        world.Count(JudgedRepeats);
        if (answer.Code != ErrorCode.TooManyOperations)
        {
            world.Violate("forget-repeats", $"the start of a forgotten operation ends with {answer.Code}");
        }
    });

    private void Start(Action<JobAnswer> then)
    {
        foreach (var group in Groups)
        {
            client.Submit(group, new ChangeOperation(_spec), then);
        }
    }

    private static bool IsWithoutOperation(JobStateMachine jobs) => !jobs.AllOperations.Any();

    /// <summary>Waits in steps of a minute, because the script reports a longer wait as stuck.</summary>
    private IEnumerable<Wait> Minutes(long spanUs)
    {
        for (var passedUs = 0L; passedUs < spanUs; passedUs += MinuteUs)
        {
            var endUs = world.NowUs + MinuteUs;
            yield return new Wait("a minute", () => world.NowUs >= endUs);
        }
    }

    private void RequireForgotten(Func<JobStateMachine, bool> hasForgotten, string subject)
    {
        world.Count(JudgedLate, Replicas().Count());
        if (!Replicas().All(hasForgotten))
        {
            world.Violate("forget-late", $"a replica still has {subject}");
        }
    }

    private IEnumerable<JobStateMachine> Replicas() => Groups.SelectMany(ReplicasOf);

    /// <summary>A damaged replica is missing until the keeper has replaced it.</summary>
    private IEnumerable<JobStateMachine> ReplicasOf(GroupId group) =>
        nodes.Select(node => node.Core?.Find(group)?.Machine).OfType<JobStateMachine>();
}
