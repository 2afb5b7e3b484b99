using System.Diagnostics;

namespace TimeMachine.Client;

/// <summary>Traces and measures one call of a handler, by OpenTelemetry's conventions for messaging.</summary>
internal sealed class JobSpan : IDisposable
{
    public const string OutcomeTag = "timemachine.job.outcome";
    public const string ErrorTypeTag = "error.type";
    private static readonly ActivitySource Traces = new(JobWorker.TelemetryName);
    private readonly WorkerParts _worker;
    private readonly TimeSpan _begunAt;
    private Activity? _activity;

    public JobSpan(WorkerParts worker, PulledJob job)
    {
        _worker = worker;
        _begunAt = worker.Now;
        worker.Log.Observe(() => _activity = Traces.HasListeners() ? Start(worker, job) : null);
        job.Held?.NoteTrace(_activity?.TraceId ?? default);
        worker.Meter.OnBegun();
    }

    /// <returns>The same report.</returns>
    public Settlement End(Settlement report, Exception? error)
    {
        var errorType = report.IsFailure ? report.ErrorType ?? "_OTHER" : null;
        _worker.Meter.OnEnded(_worker.Now - _begunAt, report.Outcome, errorType);
        _activity?.SetTag(OutcomeTag, report.Outcome).SetTag(ErrorTypeTag, errorType);
        if (report.IsFailure && _activity is not null)
        {
            _activity.SetStatus(ActivityStatusCode.Error, report.Error);
            if (ErrorText.IfPrintable(error) is { } printable)
            {
                _worker.Log.Observe(() => _activity.AddException(printable));
            }
        }

        return report;
    }

    public void Dispose() => _worker.Log.Observe(() => _activity?.Dispose());

    private static Activity? Start(WorkerParts worker, PulledJob job)
    {
        var isTraced = ActivityContext.TryParse(job.TraceParent, job.TraceState, isRemote: true, out var parent);
        KeyValuePair<string, object?>[] tags =
        [
            .. worker.Meter.Tags,
            new("messaging.operation.type", "process"),
            new("messaging.client.id", worker.Options.Name),
            new("messaging.message.id", job.WebhookId),
            new("timemachine.job.id", job.Id),
            new("timemachine.job.collection", job.Collection),
            new("timemachine.job.attempt", job.Attempt),
        ];
        var name = $"process {worker.Route}";
        return isTraced
            ? Traces.StartActivity(name, ActivityKind.Consumer, parent, tags, links: [new(parent)])
            : Traces.StartActivity(name, ActivityKind.Consumer, default(ActivityContext), tags);
    }
}
