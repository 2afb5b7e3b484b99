using System.Text;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Front;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Together;

/// <summary>Draws each option of a job independently of the others.</summary>
internal sealed class WorkDraws(Shop shop)
{
    public const string PlainIdPrefix = "job";

    private static readonly Health[] Healths =
        [Health.Healthy, Health.Healthy, Health.Healthy, Health.Flaky, Health.Stubborn, Health.Fatal];

    private static readonly JobOption[] Times = [JobOption.Past, JobOption.Now, JobOption.Now, JobOption.Future];
    private readonly Dictionary<string, Work> _byMeta = [];

    private Draws Draws => shop.Draws;

    /// <summary>Returns the content that has this meta; null if no request had it.</summary>
    public Work? Find(string meta) => _byMeta.GetValueOrDefault(meta);

    /// <summary>Gives a content its own meta. In a punctual run, it also makes each webhook healthy.</summary>
    public Work Register(Work work)
    {
        if (shop.Timeline.Kind == TogetherKind.Punctual && !work.Route.IsPull)
        {
            work = work with { Health = Health.Healthy };
        }

        work = work with { Spec = work.Spec with { Meta = Encoding.UTF8.GetBytes($"{_byMeta.Count}") } };
        _byMeta.Add(work.Meta, work);
        return work;
    }

    public ShopLane? DrawLane() => Draws.Chance(2, 3) ? Draws.Pick(shop.Lanes) : null;

    public string NewId(ShopLane? lane) => shop.Tenant.NewName(lane?.IdPrefix ?? PlainIdPrefix);

    public Dictionary<string, string> DrawTags() => new() { [Tenant.TagName] = Draws.Chance(1, 2) ? "red" : "blue" };

    /// <summary>Draws a content without a time.</summary>
    public Work Draw(string id, ShopLane? lane)
    {
        var route = Draws.Pick(shop.Routes);
        var spec = new JobSpec
        {
            Id = id,
            Route = route.Spec.Id,
            Mode = Draws.Chance(1, 4) ? (Delivery)Draws.Between(1, 2) : Delivery.RouteDefault,
            ExpireAfterMs = Draws.Chance(1, 5) ? Draws.Between(3_000, 40_000) : null,
            Tags = Draws.Chance(1, 2) ? DrawTags() : null,
            Lane = lane is null ? null : lane.DrawLimits() with { KeepsLimits = Draws.Chance(1, 4) },
        };
        return new Work(spec, route, lane)
        {
            Health = Draws.Pick(Healths),
            DurationMs = (int)Draws.Between(1, Draws.Chance(1, 4) ? 400 : 30),
            IsReleased = Draws.Chance(1, 6),
            IsPostponed = Draws.Chance(1, 6),
            SchedulesItself = Draws.Chance(1, 5),
        };
    }

    /// <summary>Draws a content with a time, and registers it.</summary>
    public Work DrawWhole(string id, ShopLane? lane) => Register(WithTime(Draw(id, lane), DrawTime()));

    public (JobOption Kind, JobMove Time) DrawTime() => DrawTime(Draws.Chance(1, 2));

    /// <summary>Whole seconds make equal times likely.</summary>
    public (JobOption Kind, JobMove Time) DrawTime(bool isRelative)
    {
        var kind = Draws.Pick(isRelative ? Times[1..] : Times);
        var inMs = kind switch
        {
            JobOption.Past => -1_000 * Draws.Between(1, 10),
            JobOption.Future => 1_000 * Draws.Between(1, 25),
            _ => 0,
        };
        var secondMs = shop.Timeline.WallMs / 1_000 * 1_000;
        return (kind, isRelative ? new JobMove { DelayMs = inMs } : new JobMove { TriggerTimeMs = secondMs + inMs });
    }

    public static Work WithTime(Work work, (JobOption Kind, JobMove Time) drawn) => work with
    {
        Spec = work.Spec with { TriggerTimeMs = drawn.Time.TriggerTimeMs, DelayMs = drawn.Time.DelayMs },
        Marks = [drawn.Kind],
    };
}
