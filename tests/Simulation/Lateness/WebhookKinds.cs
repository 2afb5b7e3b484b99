using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Simulation.Recipients;
using TimeMachine.Simulation.Workload;

namespace TimeMachine.Simulation.Lateness;

/// <summary>The routes, the refusals and the rule of each <see cref="WebhookKind"/>.</summary>
internal static class WebhookKinds
{
    /// <summary>The jobs that are always refused have this in their ids.</summary>
    public const string Bad = "bad";

    /// <summary>The longest backoff of the kind <see cref="WebhookKind.Retry"/>.</summary>
    public const int BackoffMs = 200;

    public const int RefusalMs = 2;

    /// <summary>The slots of a lost node return only after this timeout, so it must end within a recovery.</summary>
    private const int LimitedTimeoutMs = 500;

    private const byte EveryDay = 0x7F;

    /// <summary>Returns a target for each kind. A run begins at midnight, and one route opens a minute later.</summary>
    public static List<Target> All() =>
    [
        new(Hook("retry") with { BackoffInitialMs = BackoffMs, BackoffMaxMs = BackoffMs }) { Kind = WebhookKind.Retry },
        new(Hook("schedule")) { Kind = WebhookKind.Schedule },
        new(Hook("once") with { Mode = DeliveryMode.AtMostOnce }) { Kind = WebhookKind.AtMostOnce },
        new(Hook("limited") with { Concurrency = 60, RatePerSecond = 600, TimeoutMs = LimitedTimeoutMs })
        {
            Kind = WebhookKind.Limited,
        },
        new(Hook("open") with { Hours = HoursFrom(minute: 0) }) { Kind = WebhookKind.Hours },
        new(Hook("opening") with { Hours = HoursFrom(minute: 1) }) { Kind = WebhookKind.Hours, OpensUs = 60_000_000 },
        new(Hook("failing") with { BackoffMaxMs = 8_000 }) { Kind = WebhookKind.BesideFailures },
        new(Hook("quota")) { Kind = WebhookKind.BesideQuota },
    ];

    public static Route Hook(string id) =>
        new() { Key = RouteKey.Of(JobPlan.Database, id), WebhookUrl = "http://recipient.test/hook" };

    /// <summary>Returns the rule that a late job violates.</summary>
    public static string RuleOf(WebhookKind kind, bool isAfterFault) => kind switch
    {
        WebhookKind.Plain => isAfterFault ? "late-after-fault" : "late-in-calm",
        WebhookKind.Retry => "late-retry",
        WebhookKind.Schedule => "late-schedule",
        WebhookKind.AtMostOnce => "late-at-most-once",
        WebhookKind.Limited => "late-limited",
        WebhookKind.Hours => "late-in-hours",
        WebhookKind.BesideFailures or WebhookKind.BesideQuota => "late-beside-failures",
        _ => throw new ArgumentOutOfRangeException(nameof(kind)),
    };

    /// <summary>Returns how the recipient refuses a request; null if it accepts it.</summary>
    /// <remarks>Only a fifth of the first attempts fail, so that the recipient does not seem to be down.</remarks>
    public static RecipientPlan? Refuse(SendInfo send)
    {
        var failure = new RecipientPlan { AfterMs = RefusalMs, Saw = SenderSaw.Status, Status = 500, IsRead = true };
        if (IsBad(send))
        {
            return send.IsInLane ? failure with { Status = 429, RetryAfterSeconds = 12 } : failure;
        }

        var isRetried = send.Route == $"{JobPlan.Database}/retry" && send.Key[^1] is '0' or '5';
        return isRetried && send.Attempt == 1 ? failure : null;
    }

    public static bool IsBad(SendInfo send) => send.Key.Contains(Bad, StringComparison.Ordinal);

    private static WeeklyHours HoursFrom(int minute) => new() { Ranges = [new(EveryDay, minute, ToMinute: 60)] };
}
