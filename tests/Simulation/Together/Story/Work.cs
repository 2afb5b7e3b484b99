using System.Text;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Simulation.Together;

/// <summary>The content of a job, and what its handler does with it. Its meta is unique.</summary>
internal sealed record Work(JobSpec Spec, ShopRoute Route, ShopLane? Lane)
{
    public Health Health { get; init; }

    public int DurationMs { get; init; }

    /// <summary>Whether a worker gives the job back once, without beginning it.</summary>
    public bool IsReleased { get; init; }

    /// <summary>Whether a worker postpones the first attempt.</summary>
    public bool IsPostponed { get; init; }

    /// <summary>Whether the first attempt debounces the job's own id.</summary>
    public bool SchedulesItself { get; init; }

    /// <summary>The options that neither the spec nor the route shows.</summary>
    public IReadOnlyList<JobOption> Marks { get; init; } = [];

    public string Meta => Encoding.UTF8.GetString(Spec.Meta.Span);

    public bool IsAtMostOnce => (Spec.Mode == Delivery.RouteDefault ? Route.Spec.Mode : Spec.Mode)
        == Delivery.AtMostOnce;

    public bool Has(JobOption option) => option switch
    {
        JobOption.Lane => Lane is not null,
        JobOption.Concurrency => Spec.Lane?.Concurrency > 1,
        JobOption.Gap => Spec.Lane?.GapMs > 0,
        JobOption.Tags => Spec.Tags is not null,
        JobOption.Expiry => Spec.ExpireAfterMs is not null,
        JobOption.AtMostOnce => IsAtMostOnce,
        JobOption.Webhook => !Route.IsPull,
        JobOption.Pull => Route.IsPull,
        JobOption.RouteConcurrency => Route.Spec.Concurrency is not null,
        JobOption.RouteRate => Route.Spec.RatePerSecond is not null,
        JobOption.Hours => Route.Spec.Hours is not null,
        JobOption.OnDead => Route.Spec.OnDead is not null,
        JobOption.Healthy => Health == Health.Healthy,
        JobOption.Failing => Health != Health.Healthy,
        _ => Marks.Contains(option),
    };
}
