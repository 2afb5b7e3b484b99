using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Clocks;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Together;

/// <summary>A route of a shop, and when it could not send.</summary>
internal sealed class ShopRoute
{
    public const string NoticesId = "notices";
    public const int BackoffMsMax = 1_000;
    private const int MinuteMs = 60_000;
    private const int LeaseMs = 2_000;

    private ShopRoute(RouteSpec spec, Draws draws)
    {
        Spec = spec;
        SendsReceipts = draws.Chance(2, 3);
    }

    public RouteSpec Spec { get; }

    public bool SendsReceipts { get; }

    public bool IsPull => Spec.Type == RouteType.Pull;

    public bool IsLimited => Spec.Concurrency is not null || Spec.RatePerSecond is not null;

    /// <summary>The minute of wall time in which the route is closed; empty if it has no hours.</summary>
    public (long FromMs, long ToMs) Closed { get; private init; }

    /// <summary>Each pause, from its request to the response to the resume.</summary>
    public List<Period> Pauses { get; } = [];

    /// <summary>Each pause, from its response to the request to resume.</summary>
    public List<Period> ConfirmedPauses { get; } = [];

    public bool IsPaused => Pauses is [.., { ToUs: Period.NeverUs }];

    /// <summary>Draws the route that gets the notifications and alerts.</summary>
    public static ShopRoute DrawForNotices(Draws draws) => new(DrawTransport(NoticesId, draws), draws);

    public static ShopRoute Draw(string id, Draws draws)
    {
        var closedMinute = draws.Index(2);
        var spec = DrawTransport(id, draws) with
        {
            Mode = draws.Chance(1, 6) ? Delivery.AtMostOnce : Delivery.AtLeastOnce,
            Concurrency = draws.Chance(1, 4) ? (int)draws.Between(3, 8) : null,
            RatePerSecond = draws.Chance(1, 4) ? (int)draws.Between(10, 30) : null,
            Hours = draws.Chance(1, 5) ? HoursWithout(closedMinute) : null,
            OnDead = draws.Chance(1, 2) ? NoticesId : null,
            KeepsDelivered = draws.Chance(4, 5),
            PrefersNew = draws.Chance(1, 4),
            BackoffInitialMs = BackoffMsMax / 2,
            BackoffMaxMs = BackoffMsMax,
        };
        var closesMs = SimClock.EpochMs + (closedMinute * MinuteMs);
        return new ShopRoute(spec, draws) { Closed = (closesMs, closesMs + (spec.Hours is null ? 0 : MinuteMs)) };
    }

    public override string ToString() => Spec.Id;

    private static RouteSpec DrawTransport(string id, Draws draws) => draws.Chance(1, 2)
        ? RouteSpec.ForWorkers(id) with { LeaseMs = LeaseMs }
        : new RouteSpec { Id = id, WebhookUrl = "https://recipient.test/hook", TimeoutMs = LeaseMs };

    /// <summary>A run begins at midnight.</summary>
    private static OpeningHours HoursWithout(int minute) => new()
    {
        Open = [new(["mon", "tue", "wed", "thu", "fri", "sat", "sun"], $"00:0{minute + 1}", $"00:0{minute}")],
    };
}
