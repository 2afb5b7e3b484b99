using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.SystemGroup;
using static TimeMachine.Core.Tests.SystemGroup.SystemDesk;

namespace TimeMachine.Core.Tests.SystemGroup;

/// <summary>A change of a route sets the fields that it names, at the moment when it is applied.</summary>
public sealed class RouteEditTests
{
    private static readonly Route Full = ARoute() with
    {
        IsPaused = true,
        Headers = [new RouteHeader("Authorization", "Bearer 1"), new RouteHeader("X-Tenant", "7")],
        Authorities = "authorities",
        ClientCertificate = "certificate and key",
        Secrets = [new byte[] { 1 }, new byte[] { 2 }],
    };

    private readonly SystemDesk _desk = new();

    [Fact]
    public void Two_patches_of_different_fields_that_know_nothing_of_each_other_both_survive()
    {
        _desk.Apply(Put(Full));

        _desk.Apply(Patch(Full with { TimeoutMs = 5 }, RouteFields.TimeoutMs));
        _desk.Apply(Patch(Full with { WebhookUrl = "https://b.example/" }, RouteFields.WebhookUrl));

        Assert.True(Present().HasSameContent(Full with { TimeoutMs = 5, WebhookUrl = "https://b.example/" }));
    }

    [Fact]
    public void Each_field_is_changed_by_its_own_patch_and_by_no_other()
    {
        _desk.Apply(Put(Full));
        var other = new Route
        {
            Key = Key,
            WebhookUrl = "https://b.example/",
            Mode = DeliveryMode.AtMostOnce,
            TimeoutMs = 1,
            AttemptsMax = 2,
            RetryForMs = 3,
            BackoffInitialMs = 4,
            BackoffMaxMs = 5_000,
            PrefersNew = true,
            KeepsResponses = true,
            KeepsDelivered = true,
            OnDead = RouteKey.Of(Key.Database, "alerts"),
            Method = "PUT",
            Hours = new WeeklyHours { Ranges = [new WeeklyRange(Days: 1, FromMinute: 0, ToMinute: 1)] },
        };
        var fields = Enum.GetValues<RouteFields>()
            .Where(field => field is not (RouteFields.None or RouteFields.All or RouteFields.LeaseMs));

        foreach (var field in fields)
        {
            var before = Present();
            Assert.True(_desk.Apply(Patch(other, field)).IsOk);
            Assert.False(Present().HasSameContent(before), $"{field} changed nothing");
            Assert.True(_desk.Apply(Patch(before, field)).IsOk);
            Assert.True(Present().HasSameContent(before), $"{field} changed more than itself");
        }

        Assert.Equal(21, fields.Count());
    }

    [Fact]
    public void The_lease_of_a_pull_route_is_changed_by_its_own_patch_and_its_type_by_none()
    {
        var pull = new Route { Key = Key, WebhookUrl = "", LeaseMs = 5_000 };
        _desk.Apply(Put(pull));

        Assert.True(_desk.Apply(Patch(pull with { LeaseMs = 6_000, TimeoutMs = 1 }, RouteFields.LeaseMs)).IsOk);
        Assert.True(_desk.Apply(Patch(pull with { AttemptsMax = 2 }, RouteFields.AttemptsMax)).IsOk);
        Assert.False(_desk.Apply(Put(Full)).IsOk);

        Assert.True(Present().HasSameContent(pull with { LeaseMs = 6_000, AttemptsMax = 2 }));
    }

    [Fact]
    public void A_put_that_repeats_headers_and_secrets_without_their_values_keeps_the_values()
    {
        _desk.Apply(Put(Full));
        var repeated = Full with
        {
            Headers = [new RouteHeader("authorization", ""), new RouteHeader("X-New", "8")],
            Secrets = [new byte[] { 3 }, default],
        };

        Assert.True(_desk.Apply(Put(repeated)).IsOk);

        Assert.Equal([new RouteHeader("authorization", "Bearer 1"), new RouteHeader("X-New", "8")], Present().Headers);
        Assert.Equal([3, 1], Present().Secrets.Select(secret => secret.Span[0]));
    }

    [Fact]
    public void A_value_that_the_route_does_not_have_cannot_be_kept()
    {
        var header = Full with { Headers = [new RouteHeader("X-Other", "")] };
        var secret = Full with { Secrets = [default, default, default] };
        _desk.Apply(Put(Full));

        Assert.Equal(ErrorCode.InvalidRequest, _desk.Apply(Put(header)).Code);
        Assert.Equal(RouteEditProblem.HeaderWithoutValue, Problem(header));
        Assert.Equal(RouteEditProblem.SecretWithoutValue, Problem(secret));
        Assert.True(Present().HasSameContent(Full));
    }

    [Fact]
    public void A_create_keeps_nothing_of_a_route_that_exists()
    {
        _desk.Apply(Put(Full));
        var create = Put(Full with { Secrets = [default, default] }) with { IfMatch = new CommandNumber(-1) };

        Assert.Equal(ErrorCode.InvalidRequest, _desk.Apply(create).Code);
    }

    [Fact]
    public void A_patch_makes_no_route_and_heeds_the_version()
    {
        Assert.Equal(ErrorCode.RouteNotFound, _desk.Apply(Patch(Full, RouteFields.TimeoutMs)).Code);
        var put = _desk.Apply(Put(Full));

        var stale = Patch(Full with { TimeoutMs = 5 }, RouteFields.TimeoutMs) with { IfMatch = new CommandNumber(1) };

        Assert.Equal((ErrorCode.VersionMismatch, put.Version), (_desk.Apply(stale).Code, Present().Revision));
        Assert.True(_desk.Apply(stale with { IfMatch = put.Version }).IsOk);
    }

    [Fact]
    public void A_first_backoff_that_is_reset_is_no_longer_than_the_longest()
    {
        _desk.Apply(Put(Full with { BackoffInitialMs = 5, BackoffMaxMs = 500 }));

        _desk.Apply(Patch(Full with { BackoffInitialMs = 0 }, RouteFields.BackoffInitialMs));
        var tooShort = Patch(Full with { BackoffMaxMs = 400 }, RouteFields.BackoffMaxMs);

        Assert.Equal(500, Present().BackoffInitialMs);
        Assert.Equal(ErrorCode.InvalidRequest, _desk.Apply(tooShort).Code);
        Assert.Equal(RouteEditProblem.BackoffTooLong, Problem(Full with { BackoffInitialMs = 9, BackoffMaxMs = 8 }));
    }

    [Fact]
    public void A_route_is_bounded_as_a_whole()
    {
        var headers = Enumerable.Range(0, 9).Select(i => new RouteHeader($"X-{i}", new string('a', 4_000)));

        Assert.Equal(RouteEditProblem.TooLarge, Problem(Full with { Headers = [.. headers] }));
        Assert.Equal(RouteEditProblem.None, Problem(Full with { Headers = [.. headers.Take(8)] }));
    }

    [Fact]
    public void No_text_of_a_route_or_of_its_headers_shows_a_value()
    {
        Assert.Equal("shop/mail @0", Full.ToString());
        Assert.Equal("Authorization", Full.Headers[0].ToString());
    }

    private static RouteEditProblem Problem(Route values) =>
        new RouteEdit(values, RouteFields.All).TryApply(Full, out _);

    private static PatchRoute Patch(Route values, RouteFields fields) => new() { Route = values, Fields = fields };

    private Route Present() => _desk.Machine.Routes.TryGet(Key, out var route) ? route : null!;
}
