using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Simulation.Recipients;
using TimeMachine.Simulation.Workers;

namespace TimeMachine.Simulation.Lateness.Lanes;

/// <summary>How many lanes of a route are bad, and in which way.</summary>
internal sealed record LaneCase(int BadCount, LaneTrouble Trouble, bool IsPull)
{
    public const int LaneCount = 1_000;
    public const int PauseSeconds = 3_600;

    /// <summary>In this order, the first ordinary seed of these runs has the hardest case: 100 webhooks that hang.
    /// </summary>
    public static IReadOnlyList<LaneCase> All { get; } =
    [
        .. from isPull in (bool[])[false, true]
           from badCount in (int[])[100, 12, 1]
           from trouble in Enum.GetValues<LaneTrouble>()
           select new LaneCase(badCount, trouble, isPull),
    ];

    /// <summary>A route with default settings. A pull route has the limits that <see cref="LeaseChecker"/> expects, and
    /// leases that need no renewal during a run.</summary>
    public Route Route { get; } = IsPull
        ? new Route
        {
            Key = RouteKey.Of(WorkPlan.Database, "lanes"),
            WebhookUrl = "",
            LeaseMs = WorkPlan.TimeoutMs,
            TimeoutMs = WorkPlan.TimeoutMs,
            AttemptsMax = WorkPlan.AttemptsMax,
        }
        : WebhookKinds.Hook("lanes");

    public static bool IsBad(string job) => job.Contains(WebhookKinds.Bad, StringComparison.Ordinal);

    /// <summary>Returns how the recipient treats a request; null if it accepts it.</summary>
    public RecipientPlan? Refuse(SendInfo send)
    {
        if (!IsBad(send.Key))
        {
            return null;
        }

        var refusal = new RecipientPlan { AfterMs = WebhookKinds.RefusalMs, Saw = SenderSaw.Status, IsRead = true };
        return Trouble switch
        {
            LaneTrouble.Hanging => refusal with { AfterMs = long.MaxValue, Saw = SenderSaw.Nothing },
            LaneTrouble.Refusing => refusal with { Status = send.Attempt % 2 == 0 ? 500 : 503 },
            LaneTrouble.Pausing => refusal with { Status = 429, RetryAfterSeconds = PauseSeconds },
            _ => throw new InvalidOperationException("The trouble is unknown."),
        };
    }
}
