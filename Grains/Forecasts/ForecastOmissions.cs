using System.Collections.Immutable;
using TimeMachine.Core.Catalog;

namespace TimeMachine.Grains.Forecasts;

/// <summary>Names everything that <see cref="RouteModel"/> ignores, although it changes when a route's jobs are sent.
/// </summary>
internal static class ForecastOmissions
{
    /// <summary>A forecast reads no job's options, so it names their effects for each route.</summary>
    public static ImmutableArray<string> Of(Route route, Database database)
    {
        (string Cause, bool Applies)[] causes =
        [
            ("lanes", true),
            ("retries", true),
            ("workers", route.IsPull),
            ("recipient", !route.IsPull),
            ("concurrency", route.Concurrency > 0),
            ("claims_max", database.ClaimsMax is not null),
            ("prefer_new", route.PrefersNew),
            ("expiry", true),
            ("overlap", true),
            ("new_jobs", true),
            ("bursts", true),
        ];
        return [.. causes.Where(static one => one.Applies).Select(static one => one.Cause)];
    }
}
