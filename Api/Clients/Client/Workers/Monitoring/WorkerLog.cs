using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace TimeMachine.Client;

/// <summary>Writes a worker's messages to its logger and to its callback. It never throws. Thread-safe.</summary>
internal sealed partial class WorkerLog(string route, WorkerOptions options)
{
    private static readonly Func<ILogger, string, string, int, string, IDisposable?> JobScope = LoggerMessage
        .DefineScope<string, string, int, string>("Job {Collection}/{JobId}, attempt {Attempt}, route {Route}");

    private bool _hasNotedListener;

    public IDisposable? BeginScope(PulledJob job) => options.Logger is { } logger
        ? Open(() => JobScope(logger, job.Collection, job.Id, job.Attempt, route))
        : null;

    /// <summary>Runs a step that calls the application's logger, or its listeners of spans and metrics.</summary>
    public void Observe(Action step)
    {
        try
        {
            step();
        }
#pragma warning disable CA1031 // A broken listener must not change the outcome of a job.
        catch (Exception error)
#pragma warning restore CA1031
        {
            if (!Interlocked.Exchange(ref _hasNotedListener, true))
            {
                Warn("A log scope, or a listener of spans or metrics, has failed. The jobs continue.", error);
            }
        }
    }

    public void Inform(string text, Exception? error = null) => Write(LogLevel.Information, text, error);

    public void Warn(string text, Exception? error = null) => Write(LogLevel.Warning, text, error);

    public void Error(string text, Exception? error = null) => Write(LogLevel.Error, text, error);

    [LoggerMessage(EventName = "WorkerFailed", Message = "Worker of the route {Route}: {Text}")]
    private static partial void Write(ILogger log, LogLevel level, Exception? error, string route, string text);

    private ObservedScope Open(Func<IDisposable?> begin)
    {
        IDisposable? scope = null;
        Observe(() => scope = begin());
        return new ObservedScope(this, scope);
    }

    private void Write(LogLevel level, string text, Exception? error)
    {
        try
        {
            var printable = ErrorText.IfPrintable(error);
            if (options.Logger is { } logger)
            {
                Write(logger, level, printable, route, text);
            }

            options.OnError?.Invoke(text, printable);
        }
#pragma warning disable CA1031 // A broken log must not cost a job its report, or the worker a slot.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            Trace.WriteLine(ErrorText.Of($"The worker could not log this: {text}", failure));
        }
    }

    private sealed class ObservedScope(WorkerLog log, IDisposable? scope) : IDisposable
    {
        public void Dispose() => log.Observe(() => scope?.Dispose());
    }
}
