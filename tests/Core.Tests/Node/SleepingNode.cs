using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;

namespace TimeMachine.Core.Tests.Node;

/// <summary>A node without peers that sleeps like the product's host. It has a schedule, a job that waits in a lane,
/// and a waiting worker.</summary>
internal sealed class SleepingNode
{
    public const int HourMs = 3_600_000;
    public static readonly RouteKey Work = RouteKey.Of("shop", "work");
    private static readonly GroupId VNode = NodeWorld.VNode(0);
    private ulong _token;

    public SleepingNode(bool isAlone)
    {
        // A test node never ends a checkpoint.
        var options = NodeWorld.Options with
        {
            System = NodeWorld.Options.System with { IsAlone = isAlone },
            Checkpoints = NodeWorld.Options.Checkpoints with { AgeMsMax = 24 * HourMs },
        };
        Node = new TestNode(1, options, segmentBytes: 1024 * 1024);
        Node.Create(GroupId.System, replica: 1, NodeWorld.OnlyOn(1, 1));
        Node.Create(VNode, replica: 2, NodeWorld.OnlyOn(1, 2));
        RunUntil(() => Node.Leads(GroupId.System) && Node.Leads(VNode));
        Call(GroupId.System, new SystemCall(NodeWorld.Admission(Node.Id)));
        RunUntil(() => Core.Engine.Level == FeatureLevel.Newest && Core.Gate.IsConfirmed(Now));
        Call(GroupId.System, new SystemCall(NodeWorld.Put(1)));
        var pull = NodeWorld.ARoute() with { Key = Work, WebhookUrl = "", LeaseMs = 30_000 };
        Call(GroupId.System, new SystemCall(NodeWorld.Put(2) with { Route = pull }));
        Call(VNode, LimitedWorld.Schedule("yearly") with { RequestId = new RequestId(3) });
        Create("{lane}first", HourMs, NodeWorld.Mail, LaneTerms.Default);
        Create("{lane}second", HourMs, NodeWorld.Mail, LaneTerms.Default);
        Poll = Pull();
        Run(10_000);
    }

    public TestNode Node { get; }

    public NodeCore Core => Node.Core;

    public MonoMs Now { get; private set; } = new(1);

    /// <summary>The token of the waiting worker's poll.</summary>
    public ulong Poll { get; }

    /// <summary>How often the node has woken for a turn.</summary>
    public int WakeCount { get; set; }

    public ulong Pull()
    {
        Core.Pull(++_token, new PollRequest(Work, JobsMax: 1, WaitMs: HourMs), Now, Node.Output);
        return _token;
    }

    public void Create(string id, long delayMs, RouteKey route, LaneTerms? lane = null) => Call(VNode, new JobRequest
    {
        Kind = JobRequestKind.Create,
        Key = JobKey.Of("shop", "carts", id),
        RequestId = new RequestId(100 + _token),
        DelayMs = delayMs,
        Content = new JobContent { Route = route, Lane = lane ?? default },
    });

    public void Call(GroupId group, GroupCall call)
    {
        var token = ++_token;
        Core.Call(token, group, call, Now, Node.Output);
        RunUntil(() => IsAnswered(token));
        Assert.Equal(ErrorCode.None, Node.Answers.Find(answer => answer.Token == token).Answer.Code);
    }

    public bool IsAnswered(ulong token) => Node.Answers.Exists(answer => answer.Token == token);

    public void Run(int milliseconds)
    {
        var end = Now + milliseconds;
        RunUntil(() => Now >= end);
    }

    /// <summary>Begins with a turn, as after an input.</summary>
    public void RunUntil(Func<bool> isOver)
    {
        RunTurns();
        SleepUntil(isOver);
    }

    public void SleepUntil(Func<bool> isOver)
    {
        var end = Now + HourMs;
        var deadline = Core.NextDeadline(Now);
        while (!isOver())
        {
            Now = MonoMs.Max(Now + 1, MonoMs.Min(deadline, Now + NodeLoop.SleepMsMax));
            Assert.True(Now < end, Core.Describe(Now));
            if (Now >= deadline || Core.HasWork(Now) || !Core.MaySleepOn(Now, Node.WallAt(Now)))
            {
                WakeCount++;
                RunTurns();
                deadline = Core.NextDeadline(Now);
            }
        }
    }

    private void RunTurns()
    {
        do
        {
            Assert.Empty(Node.Turn(Now));
        }
        while (Core.HasWork(Now));
    }
}
