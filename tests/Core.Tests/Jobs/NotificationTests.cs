using System.Text.Json;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Routing;

namespace TimeMachine.Core.Tests.Jobs;

/// <summary>The jobs that report dead and unknown jobs to the route in <c>on_dead</c>.</summary>
public sealed class NotificationTests
{
    private const int VNodeCount = 4_096;
    private static readonly OnDeadTerms Terms = new(AVnode.OtherRoute, VNodeCount);
    private AVnode _vnode = new();

    public static TheoryData<string> OddIds =>
    [
        "{user7}:cart", "a{b", "a}b", "{}x", "}{", "x{a{b}", "quote\" back\\slash", new string('x', 232),
        new string('x', 233), "{" + new string('x', 254) + "}", string.Concat(Enumerable.Repeat("\U0001F600", 256)),
    ];

    [Theory]
    [InlineData(4, "{")]
    [InlineData(5, """{"type":"timemachine.job.dead",""")]
    public void The_command_that_gives_up_a_job_creates_its_notification_also_after_a_restart(
        ushort level, string start)
    {
        _vnode.Level = new FeatureLevel(level);
        _vnode.Create("a");
        var claim = Claim("a");
        _vnode.Restart();

        _vnode.Resolve("a", claim, OutcomeKind.Dead);

        var job = Assert.Single(Created());
        Assert.Equal("{a}@dead-03b7c003be0f14c2", job.Key.Id);
        Assert.Equal((JobState.Scheduled, _vnode.Now, AVnode.OtherRoute), (job.State, job.Due, job.Content.Route));
        Assert.Equal(
            start + "\"db\":\"shop\",\"collection\":\"invoices\",\"id\":\"a\",\"version\":65536,"
            + "\"route\":\"billing\",\"state\":\"dead\","
            + "\"trigger_time\":1800000000000,\"attempt_count\":1,\"last_status\":500,\"error\":\"status\"}",
            System.Text.Encoding.UTF8.GetString(job.Content.Meta.Span));
    }

    [Theory]
    [MemberData(nameof(OddIds))]
    public void The_notification_has_a_valid_id_in_the_vnode_of_its_job(string id)
    {
        _vnode.Create(id);

        var job = Assert.Single(Kill(id));

        Assert.Equal(ShardMap.VNodeOf(AVnode.Key(id), VNodeCount), ShardMap.VNodeOf(job.Key, VNodeCount));
        Assert.InRange(job.Key.Id.EnumerateRunes().Count(), 1, 256);
        Assert.Equal(id, FieldOf(job, "id"));
    }

    [Theory]
    [MemberData(nameof(OddIds))]
    public void A_notification_that_dies_creates_no_notification(string id)
    {
        _vnode.Create(id);
        var notification = Assert.Single(Kill(id)).Key.Id;

        Assert.Empty(Kill(notification));
        Assert.Equal(JobState.Dead, _vnode.StateOf(notification));
    }

    [Theory]
    [InlineData(OutcomeKind.Complete, false)]
    [InlineData(OutcomeKind.Retry, false)]
    [InlineData(OutcomeKind.Release, false)]
    [InlineData(OutcomeKind.Dead, true)]
    public void A_job_that_is_not_given_up_has_no_notification(OutcomeKind outcome, bool isCancelled)
    {
        _vnode.Create("a");
        var claim = Claim("a");
        Assert.True(!isCancelled || _vnode.Ask(JobCommandKind.Cancel, "a").IsOk);

        Assert.True(_vnode.Resolve("a", claim, outcome).IsOk);

        Assert.Empty(Created());
    }

    [Fact]
    public void An_unknown_job_is_reported_once_even_if_a_late_outcome_makes_it_dead()
    {
        _vnode.Create("a");
        var claim = Claim("a", DeliveryMode.AtMostOnce);

        _vnode.Resolve("a", claim, OutcomeKind.Unknown);
        Assert.Equal("unknown", FieldOf(Assert.Single(Created()), "state"));

        Assert.Equal(JobState.Dead, _vnode.Resolve("a", claim, OutcomeKind.Dead).State);
        Assert.Empty(Created());
    }

    [Fact]
    public void A_redriven_job_that_dies_again_gets_another_notification()
    {
        _vnode.Create("a");
        var first = Assert.Single(Kill("a"));
        _vnode.Ask(JobCommandKind.Redrive, "a");

        var second = Assert.Single(Kill("a"));

        Assert.Equal(("1", "2"), (FieldOf(first, "attempt_count"), FieldOf(second, "attempt_count")));
        Assert.Equal(2, _vnode.Due().Count);
    }

    [Fact]
    public void Neither_a_full_vnode_nor_a_deleted_route_refuses_a_notification()
    {
        _vnode = new AVnode(new JobOptions { RowsMax = 1, LiveJobsMax = 1 });
        _vnode.Create("a");
        _vnode.Apply(new FenceRoute { Time = _vnode.Now, Route = AVnode.OtherRoute, RouteRevision = new(9) });

        Assert.Single(Kill("a"));
        Assert.Equal(1, _vnode.Machine.LiveCount);
    }

    [Fact]
    public void A_job_that_has_the_id_of_the_notification_is_not_overwritten()
    {
        _vnode.ApplyAll(_vnode.CreateOf("a"), _vnode.CreateOf("{a}@dead-03b7c003be0f14c2"));

        Assert.Single(Kill("a"));
        Assert.Equal(2, _vnode.Due().Count);
    }

    [Fact]
    public void The_terms_follow_the_mode_of_a_claim_and_need_a_vnode_count()
    {
        const string golden = "01010000000600000564006300690000036400720000810364006E05000000000000";
        var batch = new LevelBatch { Level = new FeatureLevel(1) };
        var claim = new ClaimJob
        {
            Key = JobKey.Of("d", "c", "i"),
            Route = RouteKey.Of("d", "r"),
            Mode = DeliveryMode.AtLeastOnce,
            OnDead = new OnDeadTerms(RouteKey.Of("d", "n"), 5),
        };
        var withoutCount = Convert.FromHexString(golden.Replace("6E05", "6E00", StringComparison.Ordinal));

        batch.TryAdd(claim);

        Assert.Equal(golden, Convert.ToHexString(batch.Payload));
        Assert.Equal(ErrorCode.None, CommandBatch.TryDecode(batch.Payload, out var read));
        Assert.Equal(claim, Assert.Single(read));
        Assert.Equal(ErrorCode.MalformedFormat, CommandBatch.TryDecode(withoutCount.AsSpan(), out _));
    }

    private static string FieldOf(JobView job, string name)
    {
        using var meta = JsonDocument.Parse(job.Content.Meta);
        return meta.RootElement.GetProperty(name).ToString();
    }

    private CommandNumber Claim(string id, DeliveryMode mode = DeliveryMode.AtLeastOnce)
    {
        Assert.True(_vnode.Apply(_vnode.ClaimOf(id, mode) with { OnDead = Terms }).IsOk);
        return _vnode.Last;
    }

    private List<JobView> Kill(string id)
    {
        _vnode.Resolve(id, Claim(id), OutcomeKind.Dead);
        return Created();
    }

    /// <summary>Returns the jobs that the last command created.</summary>
    private List<JobView> Created() =>
    [
        .. _vnode.Effects.Where(effect => effect.Kind == JobEffectKind.Armed && effect.Version == _vnode.Last)
            .Select(effect => _vnode.Machine.Get(effect.Key)!),
    ];
}
