using System.Diagnostics;
using Microsoft.Extensions.Logging;

namespace TimeMachine.Client;

/// <summary>Writes a worker's messages to its logger and to its callback. It never throws. Thread-safe.</summary>
internal sealed partial class WorkerLog(string route, WorkerOptions options)
{
    private static readonly Func<ILogger, string, string, int, string, IDisposable?> JobScope = LoggerMessage
        .DefineScope<string, string, int, string>("Job {Collection}/{JobId}, attempt {Attempt}, route {Route}");

    private bool _hasNotedProgress;

    public IDisposable? BeginScope(PulledJob job) =>
        options.Logger is { } logger ? JobScope(logger, job.Collection, job.Id, job.Attempt, route) : null;

    public void Inform(string text, Exception? error = null) => Write(LogLevel.Information, text, error);

    public void Warn(string text, Exception? error = null) => Write(LogLevel.Warning, text, error);

    public void Error(string text, Exception? error = null) => Write(LogLevel.Error, text, error);

    public void NoteUnstoredProgress()
    {
        if (!Interlocked.Exchange(ref _hasNotedProgress, true))
        {
            Warn("The progress of jobs is not stored, because the cluster is below feature level 4. Upgrade it.");
        }
    }

    [LoggerMessage(EventName = "WorkerFailed", Message = "Worker of the route {Route}: {Text}")]
    private static partial void Write(ILogger log, LogLevel level, Exception? error, string route, string text);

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
}
