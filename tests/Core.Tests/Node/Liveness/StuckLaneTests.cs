using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Core.Tests.Jobs;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Node;

/// <summary>The first job of a lane waits for its retry, and the second one has another route.</summary>
public sealed class StuckLaneTests
{
    private const string First = "{k}first";
    private const string Second = "{k}second";
    private const long HourMs = 3_600_000;
    private static readonly RouteKey Other = RouteKey.Of("shop", "other");
    private static readonly GroupId Group = NodeWorld.VNode(0);
    private readonly NodeWorld _world = new();
    private ulong _token = 1_000;

    public StuckLaneTests()
    {
        _world.RunUntil(() => _world.Nodes.TrueForAll(static node => node.Core.Engine.Level == FeatureLevel.Newest));
        Ask(NodeWorld.Put(1));
        Ask(NodeWorld.Put(2, Other));
    }

    private TestNode Node => _world.Nodes[0];

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public void A_retry_whose_route_was_deleted_frees_its_lane(bool isCreatedAgain, bool isSecondWrittenLater)
    {
        FailFirst();
        if (!isSecondWrittenLater)
        {
            Write(Second, Other);
        }

        Ask(NodeWorld.Delete(3, isForced: true));
        if (isCreatedAgain)
        {
            Ask(NodeWorld.Put(4));
        }

        if (isSecondWrittenLater)
        {
            _world.Run(3_000);
            Write(Second, Other);
        }

        _world.Run(1_500);

        Assert.Equal((JobState.Dead, 2), (StateOf(First), Node.Sends.Count));
    }

    [Fact]
    public void A_retry_frees_its_lane_after_the_name_of_its_deleted_route_was_erased()
    {
        FailFirst();
        Ask(NodeWorld.Delete(3, isForced: true));
        _world.Run(21 * 60_000);
        var replica = Node.Core.Replicas.Single(each => each.Group == Group);
        Assert.Equal(0, ((JobStateMachine)replica.Machine).Fences.Count);

        Write(Second, Other);
        _world.Run(1_500);

        Assert.Equal((JobState.Dead, 2), (StateOf(First), Node.Sends.Count));
    }

    [Fact]
    public void A_redriven_retry_whose_route_was_deleted_frees_its_lane()
    {
        Write(First, NodeWorld.Mail);
        EndLastAttempt(AttemptResult.Refused(AttemptVerdict.Retry, 500, 1, retryAfterMs: HourMs));
        Call(new JobRequest { Kind = JobRequestKind.GiveUp, Key = KeyOf(First) });
        Call(new JobRequest { Kind = JobRequestKind.Redrive, Key = KeyOf(First) });
        EndLastAttempt(AttemptResult.Refused(AttemptVerdict.Retry, 500, 1, retryAfterMs: HourMs));
        Write(Second, Other);

        Ask(NodeWorld.Delete(3, isForced: true));
        _world.Run(1_500);

        Assert.Equal((JobState.Dead, 3), (StateOf(First), Node.Sends.Count));
    }

    [Fact]
    public void A_redriven_job_that_waits_for_a_gap_does_not_end_for_a_route_that_may_be_new()
    {
        var request = RequestOf(First, NodeWorld.Mail) with { DelayMs = 1 };
        var slow = request.Content with { Lane = new LaneTerms(1, HourMs) };
        Call(request with { Content = slow });
        EndLastAttempt(AttemptResult.Refused(AttemptVerdict.Retry, 500, 1, retryAfterMs: HourMs));
        Call(new JobRequest { Kind = JobRequestKind.GiveUp, Key = KeyOf(First) });
        Call(new JobRequest { Kind = JobRequestKind.Redrive, Key = KeyOf(First) });
        Call(request with { Key = KeyOf(Second), Content = slow with { Route = Other } });

        Ask(NodeWorld.Delete(3, isForced: true));
        _world.Run(1_500);

        Assert.NotEqual(JobState.Dead, StateOf(First));
    }

    [Fact]
    public void A_retry_that_was_created_again_for_the_new_route_keeps_its_place()
    {
        FailFirst();
        Ask(NodeWorld.Delete(3, isForced: true));
        Ask(NodeWorld.Put(4));
        Write(First, NodeWorld.Mail);

        Write(Second, Other);
        _world.Run(3_000);

        Assert.Equal((JobState.Retrying, 1), (StateOf(First), Node.Sends.Count));
    }

    [Theory]
    [InlineData(7, JobState.Scheduled)]
    [InlineData(8, JobState.Dead)]
    public void A_job_that_was_accepted_for_the_new_route_meanwhile_does_not_end(long created, JobState state)
    {
        var vnode = new AVnode();
        var version = vnode.Apply(vnode.CreateOf("a") with { RouteRevision = new(7) }).Version;
        var end = new EndJobWithoutRoute { Time = vnode.Now, Key = AVnode.Key("a"), Version = version };

        vnode.Apply(end with { RouteCreated = new(created) });

        Assert.Equal(state, vnode.StateOf("a"));
    }

    [Fact]
    public void A_retry_of_next_year_frees_its_lane_without_another_write()
    {
        var realTime = Write("unrelated", Other, delayMs: HourMs).TriggerTime - HourMs;
        Assert.True(_world.Answer(_world.Cancel(Node, 0, "unrelated")).IsOk);
        StepClocks(365 * 24 * HourMs);
        FailFirst();
        Call(RequestOf(Second, Other) with { TriggerTime = realTime });

        StepClocks(0);
        _world.Run(1_500);

        Assert.Equal((JobState.Retrying, 2), (StateOf(First), Node.Sends.Count));
    }

    private static JobKey KeyOf(string id) => JobKey.Of("shop", "carts", id);

    private static JobRequest RequestOf(string id, RouteKey route) => new()
    {
        Kind = JobRequestKind.Create,
        Key = KeyOf(id),
        Content = new JobContent { Route = route, Lane = id[0] == '{' ? LaneTerms.Default : default },
    };

    private void StepClocks(long errorMs)
    {
        _world.Nodes.ForEach(node => node.WallErrorMs = errorMs);
        _world.Run(1_500);
    }

    private void FailFirst()
    {
        Write(First, NodeWorld.Mail);
        EndLastAttempt(AttemptResult.Refused(AttemptVerdict.Retry, 500, 1, retryAfterMs: HourMs));
    }

    private void EndLastAttempt(AttemptResult result)
    {
        _world.RunUntil(() => StateOf(First) == JobState.Claimed);
        var claim = Node.Sends[^1].Claim;
        _world.RunUntil(() => Node.Core.BeginSend(Group, claim, _world.Now).Decision == SendDecision.Write);
        Node.Core.Trigger.OnAttemptEnded(Group, claim, result, _world.Now);
        _world.RunUntil(() => StateOf(First) == JobState.Retrying);
    }

    private JobAnswer Write(string id, RouteKey route, long delayMs = 1) =>
        Call(RequestOf(id, route) with { DelayMs = delayMs });

    private JobAnswer Call(JobRequest request)
    {
        Node.Core.Call(++_token, Group, request with { RequestId = new RequestId(_token) }, _world.Now, Node.Output);
        var answer = _world.Answer(_token);
        Assert.Equal(ErrorCode.None, answer.Code);
        return answer;
    }

    private void Ask(SystemCommand command) =>
        Assert.True(_world.Answer(_world.Ask(_world.Leader!, command)).IsOk);

    private JobState StateOf(string id) => _world.Answer(_world.Get(Node, 0, id)).State;
}
