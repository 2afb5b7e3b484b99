using System.Text.Json;

namespace TimeMachine.Clients.Tests.Deployments;

/// <summary>Generates a version of an application that has up to two job types with random options.</summary>
internal sealed class RandomCode(Random random)
{
    public static readonly string[] Names = ["first", "second"];

    private static readonly TimeSpan Minute = TimeSpan.FromMinutes(1);

    private static readonly Recurrence[] Timings =
    [
        new() { Cron = "0 0 9 ? * 2", Dialect = CronDialect.Quartz },
        new() { Cron = "0 0 9 ? * MON", Dialect = CronDialect.Quartz },
        new() { Cron = "0 0 9 ? * MON" },
        new() { Cron = "0 * * * *" },
        new() { Every = 50 * Minute },
        new() { Every = 50 * Minute, AnchorAt = new DateTimeOffset(2030, 1, 1, 0, 0, 0, TimeSpan.Zero) },
        new() { Interval = 1, Unit = CalendarUnit.Days, AnchorLocal = new DateTime(2030, 1, 1, 9, 0, 0) },
    ];

    private readonly Dictionary<string, (RouteSpec Route, Recurrence? Schedule)> _types = Names
        .Where(_ => random.Next(5) > 0).ToDictionary(name => name, _ => (RouteOf(random), ScheduleOf(random)));

    public bool HasRoute(string name) => _types.ContainsKey(name);

    public bool HasSchedule(string name) => _types.GetValueOrDefault(name).Schedule is not null;

    public bool NamesField(string kind, string name, string field) => kind == "route"
        ? HasRoute(name) && _types[name].Route.ToJson().ContainsKey(field)
        : HasSchedule(name) && JsonSerializer.SerializeToNode(
            new ScheduleSpec(_types[name].Schedule!) { Id = name, Route = name, Meta = "{}" },
            ClientJson.Default.ScheduleSpec)![field] is not null;

    public void Register(TimeMachineBuilder builder)
    {
        Add(builder, Names[0], new First());
        Add(builder, Names[1], new Second());
    }

    private static RouteSpec RouteOf(Random random)
    {
        RouteSpec route = new()
        {
            WebhookUrl = $"https://shop.example/{random.Next(2)}",
            Concurrency = Maybe<int?>(random, 1, 2),
            Timeout = Maybe<TimeSpan?>(random, Minute, Minute / 2),
            Mode = Maybe<DeliveryMode?>(random, DeliveryMode.AtMostOnce, DeliveryMode.AtLeastOnce),
            KeepDelivered = Maybe<bool?>(random, false, true),
            KeepResponses = Maybe<bool?>(random, false, true),
            Headers = Maybe<RouteHeader[]>(random, [new("X-A", "1")], [new("X-B", "2")]),
            BackoffMax = Maybe<TimeSpan?>(random, Minute / 120, Minute),
            Hours = Maybe(random, new OpenHours { Open = [new(Enum.GetValues<DayOfWeek>(), "00:00", "23:00")] }),
        };
        var plan = Maybe(random, RetryPlan.None, new RetryPlan(9, 600 * Minute));
        return plan is null ? route : route.WithRetries(plan);
    }

    private static Recurrence? ScheduleOf(Random random) => random.Next(3) == 0
        ? null
        : Timings[random.Next(Timings.Length)] with
        {
            TimeZone = Maybe(random, "Asia/Tokyo", "UTC"),
            KeepLast = Maybe<int?>(random, 1, 2),
            Jitter = Maybe<TimeSpan?>(random, Minute, 2 * Minute),
            Overlap = Maybe<OverlapPolicy?>(random, OverlapPolicy.Skip, OverlapPolicy.Allow),
            Tags = Maybe(random, new Dictionary<string, string> { ["z"] = "ü", ["a"] = "1" }),
        };

    private static T? Maybe<T>(Random random, params T[] values) =>
        random.Next(2) == 0 ? default : values[random.Next(values.Length)];

    private void Add<T>(TimeMachineBuilder builder, string name, T job)
    {
        if (_types.TryGetValue(name, out var type))
        {
            var schedule = type.Schedule is null ? null : new JobSchedule<T>(job, type.Schedule);
            builder.AddJobType<T>(() => { }, new() { Name = name, Route = type.Route, Schedule = schedule });
        }
    }

    private sealed record First;

    private sealed record Second;
}
