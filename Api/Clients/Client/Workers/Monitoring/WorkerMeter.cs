using System.Diagnostics;
using System.Diagnostics.Metrics;

namespace TimeMachine.Client;

/// <summary>The metrics of one worker. They have no collection, because there may be one for each grain or customer.
/// </summary>
internal sealed class WorkerMeter
{
    private static readonly Meter Shared = new(JobWorker.TelemetryName);

    private static readonly InstrumentAdvice<double> Buckets = new()
    {
        HistogramBucketBoundaries = [0.005, 0.025, 0.1, 0.25, 1, 2.5, 10, 30, 120, 600, 3_600],
    };

    private readonly Counter<long> _consumed;
    private readonly Histogram<double> _duration;
    private readonly UpDownCounter<long> _running;
    private readonly UpDownCounter<long> _abandoned;
    private readonly Counter<long> _failedRequests;
    private readonly KeyValuePair<string, object?> _route;
    private readonly WorkerLog _log;

    public WorkerMeter(string route, IMeterFactory? meters, WorkerLog log)
    {
        _log = log;
        var meter = meters?.Create(JobWorker.TelemetryName) ?? Shared;
        _consumed = meter.CreateCounter<long>(
            "messaging.client.consumed.messages", "{message}", "Jobs that were passed to a handler.");
        _duration = meter.CreateHistogram(
            "messaging.process.duration", "s", "The time until a handler ended or was abandoned.", null, Buckets);
        _running = meter.CreateUpDownCounter<long>("timemachine.worker.running", "{job}", "Handlers that use a slot.");
        _abandoned = meter.CreateUpDownCounter<long>(
            "timemachine.worker.abandoned", "{job}", "Abandoned handlers that still run.");
        _failedRequests = meter.CreateCounter<long>(
            "timemachine.worker.request.failures", "{request}", "Pulls, extends and settles that have failed.");
        _route = new("messaging.destination.name", route);
        Tags = [new("messaging.system", "timemachine"), new("messaging.operation.name", "process"), _route];
    }

    /// <summary>The attributes of OpenTelemetry's conventions that the spans and metrics of jobs share.</summary>
    public KeyValuePair<string, object?>[] Tags { get; }

    public void OnBegun() => _log.Observe(() =>
    {
        _consumed.Add(1, Tags);
        _running.Add(1, _route);
    });

    public void OnEnded(TimeSpan duration, string outcome, string? errorType) => _log.Observe(() =>
    {
        _running.Add(-1, _route);
        var tags = new TagList(Tags) { { JobSpan.OutcomeTag, outcome } };
        if (errorType is not null)
        {
            tags.Add(JobSpan.ErrorTypeTag, errorType);
        }

        _duration.Record(duration.TotalSeconds, tags);
    });

    public void AddAbandoned(int count) => _log.Observe(() => _abandoned.Add(count, _route));

    public void CountFailedRequest(string operation) =>
        _log.Observe(() => _failedRequests.Add(1, _route, new("messaging.operation.name", operation)));
}
