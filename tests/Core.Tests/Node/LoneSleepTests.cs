using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Node;

namespace TimeMachine.Core.Tests.Node;

/// <summary>A node without peers that runs only at its deadlines. It has a schedule, a job that waits in a lane, and a
/// waiting worker.</summary>
public sealed class LoneSleepTests
{
    private const int HourMs = 3_600_000;
    private static readonly GroupId VNode = NodeWorld.VNode(0);
    private static readonly RouteKey Work = RouteKey.Of("shop", "work");
    private readonly TestNode _node = new(1, NodeWorld.Options, segmentBytes: 1024 * 1024);
    private MonoMs _now = new(1);
    private ulong _token;
    private int _wakeCount;

    public LoneSleepTests()
    {
        _node.Create(GroupId.System, replica: 1, NodeWorld.OnlyOn(1, 1));
        _node.Create(VNode, replica: 2, NodeWorld.OnlyOn(1, 2));
        RunUntil(() => _node.Leads(GroupId.System) && _node.Leads(VNode));
        Call(GroupId.System, new SystemCall(NodeWorld.Admission(_node.Id)));
        RunUntil(() => _node.Core.Engine.Level == FeatureLevel.Newest && _node.Core.Gate.IsConfirmed(_now));
        Call(GroupId.System, new SystemCall(NodeWorld.Put(1)));
        var pull = NodeWorld.ARoute() with { Key = Work, WebhookUrl = "", LeaseMs = 30_000 };
        Call(GroupId.System, new SystemCall(NodeWorld.Put(2) with { Route = pull }));
        Call(VNode, LimitedWorld.Schedule("yearly") with { RequestId = new RequestId(3) });
        Create("{lane}first", HourMs, LaneTerms.Default);
        Create("{lane}second", HourMs, LaneTerms.Default);
        _node.Core.Pull(++_token, new PollRequest(Work, JobsMax: 1, WaitMs: HourMs), _now, _node.Output);
        Run(10_000);
    }

    [Fact]
    public void It_wakes_at_most_three_times_in_two_seconds_and_its_routes_stay_confirmed()
    {
        var end = _now + 60_000;
        _wakeCount = 0;

        RunUntil(() =>
        {
            Assert.True(_node.Core.Gate.IsConfirmed(_node.Core.NextDeadline(_now) + 900));
            return _now >= end;
        });

        Assert.InRange(_wakeCount, 60, 90);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(45_678)]
    [InlineData(123_456)]
    public void A_job_after_an_idle_time_is_claimed_just_before_its_time(int delayMs)
    {
        var dueAt = _now + delayMs;
        Create("late", delayMs);

        RunUntil(() => _node.Sends.Count > 0);

        Assert.InRange(dueAt - _now, 0, NodeWorld.Options.Trigger.ClaimLeadMs);
    }

    [Fact]
    public void Schedules_follow_a_step_of_the_clock_within_a_second()
    {
        var steppedAt = _now;

        _node.WallErrorMs = 366L * 24 * HourMs;
        RunUntil(() => _node.Core.Tally.OccurrenceCount > 0);

        Assert.InRange(_now - steppedAt, 0, 1_200);
    }

    private void Create(string id, long delayMs, LaneTerms? lane = null) => Call(VNode, new JobRequest
    {
        Kind = JobRequestKind.Create,
        Key = JobKey.Of("shop", "carts", id),
        RequestId = new RequestId(100 + _token),
        DelayMs = delayMs,
        Content = new JobContent { Route = NodeWorld.Mail, Lane = lane ?? default },
    });

    private void Call(GroupId group, GroupCall call)
    {
        var token = ++_token;
        _node.Core.Call(token, group, call, _now, _node.Output);
        RunUntil(() => _node.Answers.Exists(answer => answer.Token == token));
        Assert.Equal(ErrorCode.None, _node.Answers.Find(answer => answer.Token == token).Answer.Code);
    }

    private void Run(int milliseconds)
    {
        var end = _now + milliseconds;
        RunUntil(() => _now >= end);
    }

    private void RunUntil(Func<bool> isOver)
    {
        var end = _now + HourMs;
        RunTurns();
        while (!isOver())
        {
            _now = MonoMs.Max(_now + 1, _node.Core.NextDeadline(_now));
            _wakeCount++;
            Assert.True(_now < end, _node.Core.Describe(_now));
            RunTurns();
        }
    }

    private void RunTurns()
    {
        do
        {
            Assert.Empty(_node.Turn(_now));
        }
        while (_node.Core.HasWork(_now));
    }
}
