using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Tests.Node;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Flow;

/// <summary>The leader's background work for lanes, on three complete nodes.</summary>
public sealed class LaneNodeTests
{
    private const int VNode = 7;
    private const long HourMs = 3_600_000;
    private readonly NodeWorld _world = new();
    private readonly TestNode _leader;
    private ulong _token = 1_000_000;

    public LaneNodeTests()
    {
        _leader = _world.AddReplicated(VNode);
        _world.RunUntil(() => _leader.Core.Engine.Level == FeatureLevel.Newest);
    }

    [Fact]
    public void The_wait_of_a_due_job_is_measured_until_its_lane_is_free()
    {
        PutRoute(NodeWorld.ARoute() with { IsPaused = true });
        Enter("{later}a", HourMs);
        Enter("{later}b", HourMs);
        _world.Run(3_000);
        var withLaterJobs = _leader.Core.LaneWaitMs;

        Enter("{k}a");
        Enter("{k}b");
        _world.Run(10_000);
        var blocked = _leader.Core.LaneWaitMs;
        Ask(new JobRequest { Kind = JobRequestKind.Cancel, Key = KeyOf("{k}a") });
        _world.Run(2_000);

        Assert.InRange(blocked, 8_000, 11_000);
        Assert.Equal((0, 0), (withLaterJobs, _leader.Core.LaneWaitMs));
    }

    [Fact]
    public void A_lane_whose_route_is_closed_is_not_blocked()
    {
        // The clock of this world begins at 01:46 UTC.
        var noon = new WeeklyRange(Days: 0x7F, FromMinute: 720, ToMinute: 780);
        PutRoute(NodeWorld.ARoute() with { Hours = new WeeklyHours { Zone = "UTC", Ranges = [noon] } });

        Enter("{k}a");
        Enter("{k}b");
        _world.Run(10_000);

        Assert.Equal(0, _leader.Core.LaneWaitMs);
    }

    [Fact]
    public void After_all_clocks_have_stepped_forward_and_back_the_next_job_begins()
    {
        PutRoute(NodeWorld.ARoute() with { IsPaused = true });
        Enter("{k}a");
        Enter("{k}b");
        StepClocks(HourMs);
        Ask(new JobRequest { Kind = JobRequestKind.Cancel, Key = KeyOf("{k}a") });

        StepClocks(-HourMs);
        PutRoute(NodeWorld.ARoute());
        _world.Run(2_000);

        Assert.Single(_world.Nodes.SelectMany(static node => node.Sends));
    }

    [Fact]
    public void The_gap_counts_from_the_end_of_an_attempt_that_outlasts_its_leader()
    {
        const int GapMs = 4_000;
        PutRoute(NodeWorld.ARoute());
        Enter("{k}a", gapMs: GapMs);
        Enter("{k}b", gapMs: GapMs);
        _world.RunUntil(() => _leader.Sends.Count > 0);
        var send = _leader.Sends[0];
        _world.RunUntil(() =>
            _leader.Core.BeginSend(send.Group, send.Claim, _world.Now).Decision == SendDecision.Write);
        var next = _world.Nodes.First(node => node != _leader);
        Assert.True(_leader.Core.BeginHandover(send.Group, new ReplicaId((ulong)next.Id.Value), _world.Now));
        _world.Run(6_000);

        _leader.Core.Trigger.OnAttemptEnded(send.Group, send.Claim, AttemptResult.Done(200, 6_000), _world.Now);
        var endedAt = _world.Now;
        _world.RunUntil(() => next.Sends.Count > 0);

        Assert.InRange(_world.Now - endedAt, GapMs - 500, GapMs + 500);
    }

    private static JobKey KeyOf(string id) => JobKey.Of("shop", "carts", id);

    private void StepClocks(long stepMs)
    {
        _world.Nodes.ForEach(node => node.WallErrorMs += stepMs);
        _world.Run(3_000);
    }

    private void PutRoute(Route route)
    {
        Assert.True(_world.Answer(_world.Ask(_world.Leader!, NodeWorld.Put(++_token) with { Route = route })).IsOk);
        if (!route.IsPaused)
        {
            var resume = new Core.SystemGroup.ResumeRoute { Key = route.Key, RequestId = new RequestId(++_token) };
            Assert.True(_world.Answer(_world.Ask(_world.Leader!, resume)).IsOk);
        }

        _world.Run(500);
    }

    private void Enter(string id, long delayMs = 0, long gapMs = 0) => Ask(new JobRequest
    {
        Kind = JobRequestKind.Create,
        Key = KeyOf(id),
        DelayMs = delayMs,
        Content = new JobContent { Route = NodeWorld.Mail, Lane = new LaneTerms(1, gapMs) },
    });

    private void Ask(JobRequest request)
    {
        var leader = _world.Nodes.Single(static node => node.Leads(NodeWorld.VNode(VNode)));
        var call = request with { RequestId = new RequestId(++_token) };
        leader.Core.Call(_token, NodeWorld.VNode(VNode), call, _world.Now, leader.Output);
        Assert.Equal(ErrorCode.None, _world.Answer(_token).Code);
    }
}
