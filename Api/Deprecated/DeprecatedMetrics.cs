using System.Diagnostics.Metrics;

namespace TimeMachine.Api.Metrics;

/// <summary>The names of metrics that earlier releases had.</summary>
internal static class DeprecatedMetrics
{
    /// <summary>The metrics of Orleans and the runtime also appear under the plain name of their instrument, whose
    /// ending breaks the conventions of Prometheus. These conventions do not apply to the type "untyped".</summary>
    /// <returns>Null if the metric has no other name.</returns>
    public static MetricName? AliasOf(Instrument instrument, MetricName name) =>
        instrument.Meter.Name is "Microsoft.Orleans" or "System.Runtime"
        && MetricName.PlainNameOf(instrument) is var plain && plain != name.Name
            ? new MetricName(plain, "untyped", $"Deprecated: use {name.Name}.")
            : null;

    public static void AddCertificateDays(Meter meter, Func<IEnumerable<Measurement<double>>> measureSeconds) =>
        meter.CreateObservableGauge(
            "certificate_days_left",
            () => measureSeconds().Select(static seconds =>
                new Measurement<double>(seconds.Value / TimeSpan.SecondsPerDay, seconds.Tags)),
            description: "Deprecated: use timemachine_certificate_remaining_seconds.");
}
