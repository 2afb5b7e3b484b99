using System.Diagnostics.Metrics;
using TimeMachine.Core.Loop;

namespace TimeMachine.Grains.Metrics;

/// <summary>Measures whether a node's scrubs and erasures keep their periods.</summary>
internal static class ScrubMetrics
{
    public static void Add(Meter meter, DiskPasses passes, Func<long> historyAgeMs)
    {
        Gauge("scrub_age_seconds", "Time since the node last finished reading all its files.", () => passes.ScrubAgeMs);
        Gauge("scrub_period_seconds", "The time in which the node should read all its files.",
            () => passes.Options.PeriodMs);
        Gauge("erasure_age_seconds", "Everything that was removed longer ago than this has left the node's files.",
            () => Math.Max(passes.ErasureAgeMs, historyAgeMs()));
        Gauge("erasure_limit_seconds", "The time in which removed data should leave the node's files.",
            () => passes.Options.ErasureMs);

        void Gauge(string name, string description, Func<long> readMs) =>
            meter.CreateObservableGauge(name, () => readMs() / 1_000.0, description: description);
    }
}
