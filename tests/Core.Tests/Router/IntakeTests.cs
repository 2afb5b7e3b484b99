using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Routing;

namespace TimeMachine.Core.Tests.Router;

public sealed class IntakeTests
{
    private static readonly ShardMap Map = ShardPlanner.Plan([new NodeId(1)], 4, 1);
    private readonly LeaderCache _leaders = new(Map);
    private readonly List<QueuedRequest> _expired = [];
    private ulong _token;
    private MonoMs _now;

    [Fact]
    public void A_node_gets_no_more_than_its_window_and_the_next_when_one_is_answered()
    {
        var intake = Intake(window: 4);
        Add(intake, "shop", 10);

        Assert.Equal(4, SendAll(intake).Count);
        intake.OnEnded(1, _now + 1);

        Assert.Equal([5UL], SendAll(intake).Select(request => request.Token));
        Assert.Equal(5, intake.WaitingCount);
    }

    [Fact]
    public void Single_requests_and_other_databases_do_not_wait_for_a_batch_that_came_first()
    {
        var intake = Intake(window: 6);
        Add(intake, "evil", 1_000, batch: 1);
        Add(intake, "evil", 1);
        Add(intake, "shop", 2);

        var sent = SendAll(intake);

        Assert.Equal(["evil", "shop", "evil", "shop", "evil", "evil"], sent.Select(one => one.Request.Key.Database));
        Assert.Equal(1, sent.Count(one => one.Batch == 0 && one.Request.Key.Database == "evil"));
    }

    [Fact]
    public void Two_batches_of_a_database_take_turns()
    {
        var intake = Intake(window: 4);
        Add(intake, "shop", 100, batch: 1);
        Add(intake, "shop", 100, batch: 2);

        Assert.Equal([1UL, 2, 1, 2], SendAll(intake).Select(one => one.Batch));
    }

    [Fact]
    public void Large_requests_take_the_place_of_many_small_ones_and_the_turns_too()
    {
        var intake = Intake(window: 100);
        var large = Request("evil") with { Content = new() { Meta = new byte[200 * 1024] } };
        for (var i = 0; i < 10; i++)
        {
            Assert.True(intake.TryAdd(++_token, large, 1, _now));
        }

        Add(intake, "shop", 60);

        var sent = SendAll(intake);
        Assert.Equal(1, sent.Count(one => one.Request.Key.Database == "evil"));
        Assert.InRange(sent.Count(one => one.Request.Key.Database == "shop"), 45, 55);
    }

    [Fact]
    public void A_batch_is_refused_as_a_whole_when_those_before_it_will_take_too_long()
    {
        var intake = Intake(window: 10);
        Add(intake, "shop", 5_000, batch: 1);
        Assert.True(intake.MayBegin("shop", 10_000, 0));

        RunFor(intake, seconds: 5, perSecond: 100);

        Assert.False(intake.MayBegin("shop", 1, 0));
        Assert.True(intake.MayBegin("other", 10_000, 0));
        Assert.InRange(intake.RetryAfterMs("shop"), 30_000, 60_000);
    }

    [Fact]
    public void A_single_request_is_refused_at_once_when_it_would_wait_for_too_long()
    {
        var intake = Intake(window: 10);
        Add(intake, "shop", 1_000);
        RunFor(intake, seconds: 5, perSecond: 100);

        Assert.False(intake.TryAdd(++_token, Request("shop"), 0, _now));
        Assert.True(intake.TryAdd(++_token, Request("other"), 0, _now));
    }

    [Fact]
    public void Requests_without_an_answer_do_not_keep_the_places_of_others()
    {
        var intake = Intake(window: 4);
        Add(intake, "shop", 8);
        SendAll(intake);

        _now += new IntakeOptions().PlaceMsMax;
        intake.Expire(_now, _expired);

        Assert.NotEmpty(SendAll(intake));
        Assert.Empty(_expired);
    }

    [Fact]
    public void A_single_request_that_no_node_takes_is_given_up_unsent()
    {
        var intake = Intake(window: 4);
        Add(intake, "shop", 5);
        SendAll(intake);

        _now += 10_000;
        intake.Expire(_now, _expired);

        Assert.Equal([5UL], _expired.Select(request => request.Token));
        Assert.Equal(0, intake.WaitingCount);
    }

    [Fact]
    public void What_waits_for_a_node_goes_to_the_one_that_leads_by_then()
    {
        var map = ShardPlanner.Plan([new NodeId(1), new NodeId(2), new NodeId(3)], 1, 3);
        var leaders = new LeaderCache(map);
        var options = new IntakeOptions { Window = new RequestWindowOptions { SizeMin = 1, SizeFirst = 1 } };
        var intake = new Intake(options, leaders);
        Add(intake, "shop", 2);
        Assert.True(intake.TryTake(out var first, out var request));
        intake.OnSent(first, request, _now);
        Assert.False(intake.TryTake(out _, out _));

        var next = map.ReplicasOf(new VNodeId(0))[1];
        leaders.OnLeader(GroupId.Of(new VNodeId(0)), next);
        intake.OnEnded(request.Token, _now);

        Assert.True(intake.TryTake(out var node, out _));
        Assert.Equal(next, node);
    }

    [Fact]
    public void A_long_queue_is_accepted_for_a_burst_and_refused_when_it_lasts()
    {
        var intake = Intake(window: 1);
        Add(intake, "busy", 400);
        SendAll(intake);

        var accepted = OfferEvery(intake, "busy", pauseMs: 100, count: 40);

        Assert.Equal(29, accepted);
    }

    [Fact]
    public void The_overload_of_one_database_does_not_shorten_the_burst_of_another()
    {
        var intake = Intake(window: 1);
        Add(intake, "busy", 400);
        SendAll(intake);
        OfferEvery(intake, "busy", pauseMs: 100, count: 40);

        Assert.Equal(1_000, OfferEvery(intake, "shop", pauseMs: 0, count: 1_000));
    }

    [Fact]
    public void Frequent_bursts_that_are_worked_off_do_not_count_as_lasting_overload()
    {
        var intake = Intake(window: 1);
        for (var burst = 0; burst < 20; burst++)
        {
            Add(intake, "shop", 1);
            var open = SendAll(intake);

            Assert.Equal(400, OfferEvery(intake, "shop", pauseMs: 0, count: 400));

            for (; open.Count > 0; open = SendAll(intake))
            {
                intake.OnEnded(open[0].Token, _now += 1);
            }
        }
    }

    [Fact]
    public void The_pauses_between_short_bursts_do_not_make_the_cluster_look_slow()
    {
        var intake = Intake(window: 10);
        for (var burst = 0; burst < 20; burst++)
        {
            _now += 60_000;
            WorkOffBurst(intake, count: 20);
        }

        Add(intake, "shop", 5_000, batch: 1);

        Assert.True(intake.MayBegin("shop", 1_000, 0));
        Assert.Equal(2_500, intake.RetryAfterMs("shop"));
    }

    [Fact]
    public void A_short_burst_shows_that_a_slow_cluster_has_recovered()
    {
        var intake = Intake(window: 10);
        Add(intake, "shop", 100, batch: 1);
        RunFor(intake, seconds: 10, perSecond: 10);
        _now += 60_000;

        WorkOffBurst(intake, count: 400);
        Add(intake, "shop", 5_000, batch: 1);

        Assert.True(intake.MayBegin("shop", 1_000, 0));
    }

    /// <summary>Queues a batch, and answers ten of its requests in each millisecond.</summary>
    private void WorkOffBurst(Intake intake, int count)
    {
        Add(intake, "shop", count, batch: 1);
        for (var open = SendAll(intake); open.Count > 0; open = SendAll(intake))
        {
            _now += 1;
            open.ForEach(request => intake.OnEnded(request.Token, _now));
        }
    }

    private int OfferEvery(Intake intake, string database, int pauseMs, int count) =>
        Enumerable.Range(0, count).Count(_ => intake.TryAdd(++_token, Request(database), 0, _now += pauseMs));

    private static JobRequest Request(string database) =>
        new() { Kind = JobRequestKind.Create, Key = JobKey.Of(database, "orders", "o1") };

    private Intake Intake(int window) => new(
        new IntakeOptions { Window = new RequestWindowOptions { SizeMin = 1, SizeFirst = window, SizeMax = window } },
        _leaders);

    private void Add(Intake intake, string database, int count, ulong batch = 0)
    {
        for (var i = 0; i < count; i++)
        {
            Assert.True(intake.TryAdd(++_token, Request(database), batch, _now));
        }
    }

    private List<QueuedRequest> SendAll(Intake intake)
    {
        var sent = new List<QueuedRequest>();
        while (intake.TryTake(out var node, out var request))
        {
            intake.OnSent(node, request, _now);
            sent.Add(request);
        }

        return sent;
    }

    private void RunFor(Intake intake, int seconds, int perSecond)
    {
        for (var i = 0; i < seconds * perSecond; i++)
        {
            var sent = SendAll(intake);
            _now += 1_000 / perSecond;
            intake.OnEnded(sent.Count > 0 ? sent[0].Token : 0, _now);
        }
    }
}
