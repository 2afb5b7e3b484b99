using System.Collections.Concurrent;

namespace TimeMachine.Client;

/// <summary>Calls handlers, and turns each call into a report, even if it never ends. Thread-safe.</summary>
internal sealed class JobRunner(WorkerParts worker)
{
    /// <summary>A handler that has not ended this long after it was told to stop is abandoned.</summary>
    public static readonly TimeSpan AbandonAfter = TimeSpan.FromSeconds(5);

    private static readonly JobOutcome StillRunning =
        JobOutcome.Decline.Because("An earlier attempt of this job is still running in this worker.");

    /// <summary>The webhook ids of the running handlers. A job that hangs thus takes only one thread.</summary>
    private readonly ConcurrentDictionary<string, HeldJob> _running = new();
    private readonly RepeatedFailure _declines = new(worker.Time);

    /// <summary>Whether the worker or its application has begun to stop. It is set before the worker runs.</summary>
    public Func<bool> IsStopping { get; set; } = static () => false;

    /// <param name="held">The job.</param>
    /// <param name="handler">Its handler.</param>
    /// <param name="onLateDone">Called if the handler is abandoned, and then still finishes its work.</param>
    /// <returns>Null if the job has a <see cref="HeldJob.DelayedReport"/>.</returns>
    public async Task<Settlement?> RunAsync(HeldJob held, JobHandler handler, Action? onLateDone)
    {
        using var scope = worker.Log.BeginScope(held.Job);
        if (!_running.TryAdd(held.Job.WebhookId, held))
        {
            return ReportOf(held, StillRunning);
        }

        using var span = new JobSpan(worker, held.Job);
        var call = Task.Run(() => CallAsync(held, handler), CancellationToken.None);
        await Task.WhenAny(call, held.WaitForStopAsync()).ConfigureAwait(false);
        await ((Task)call.WaitAsync(AbandonAfter, worker.Time)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (call.IsCompleted)
        {
            var (result, error) = await call.ConfigureAwait(false);
            return span.End(ReportOf(held, result, error), error);
        }

        _ = WatchAbandonedAsync(held, call);
        var report = span.End(Abandon(held), error: null);
        if (held.StopReason == JobStopReason.Cancelled)
        {
            held.DelayedReport = DelayAsync(held, call, report, onLateDone);
            return null;
        }

        _ = NoteLateDoneAsync(call, onLateDone);
        return report;
    }

    /// <summary>A stop or an outage is not the job's failure. If its lease has really lapsed, the node counts that.
    /// </summary>
    private static bool IsCutOff(HeldJob held) =>
        held.StopReason == JobStopReason.WorkerStopping || held.WhyStopped == LeaseKeeper.MayHaveLapsed;

    private static async Task NoteLateDoneAsync(Task<(JobOutcome?, Exception?)> call, Action? onLateDone)
    {
        var (result, _) = await call.WaitAsync(CancellationToken.None).ConfigureAwait(false);
        if (result is { IsDone: true })
        {
            onLateDone?.Invoke();
        }
    }

    private async Task<(JobOutcome? Result, Exception? Error)> CallAsync(HeldJob held, JobHandler handler)
    {
        try
        {
            var result = await handler(held.Job, held.Token).ConfigureAwait(false);
            return (JobOutcome.Require(result), null);
        }
#pragma warning disable CA1031 // Whatever a handler throws fails only its own job.
        catch (Exception error)
#pragma warning restore CA1031
        {
            return (null, error);
        }
        finally
        {
            held.OnHandlerEnded();
            _running.TryRemove(held.Job.WebhookId, out _);
        }
    }

    /// <summary>An application may close what a handler needs as soon as it begins to stop.</summary>
    private bool IsExcused(HeldJob held) => IsCutOff(held) || (held.WhyStopped is null && IsStopping());

    private Settlement ReportOf(HeldJob held, JobOutcome? result, Exception? error) =>
        result is null ? ReportOf(held, error!) : ReportOf(held, result);

    /// <summary>Turns a result into its report, and logs it unless the job is done.</summary>
    public Settlement ReportOf(HeldJob held, JobOutcome result)
    {
        var isRetry = result is { Delay: not null, IsPostponed: false };
        if ((isRetry && IsExcused(held)) || (result.IsNever && IsCutOff(held)))
        {
            // A handler may catch each exception, and return it as a failure.
            return CutOff(held, error: null, result.Delay);
        }

        if (result.IsNever)
        {
            worker.Log.Warn($"The job {held.Name} is given up. {result.Reason}".Trim());
        }
        else if (result.IsDeclined && _declines.Note(held.Name))
        {
            worker.Log.Warn($"The job {held.Name} is declined. {result.Reason}".Trim());
        }

        return Settlement.Of(held, result);
    }

    private Settlement ReportOf(HeldJob held, Exception error)
    {
        if (IsExcused(held))
        {
            return CutOff(held, error is OperationCanceledException ? null : error);
        }

        var text = held.WhyStopped switch
        {
            null => ErrorText.Of(error),
            var why when error is OperationCanceledException => $"The job had to stop, because {why}.",
            var why => ErrorText.Of($"The job had to stop, because {why}", error),
        };
        worker.Log.Warn($"The job {held.Name} has failed: {text}", error);
        return Settlement.Failure(held, text) with
        {
            ErrorType = ErrorText.TypeOf(error),
            ErrorStack = StackText.Of(error),
        };
    }

    private Settlement CutOff(HeldJob held, Exception? error, TimeSpan? delay = null)
    {
        var why = held.WhyStopped ?? LeaseKeeper.WorkerStops;
        worker.Log.Warn($"The job {held.Name} is postponed, because {why}.", error);
        var text = $"The job had to stop, because {why}";
        var result = JobOutcome.Postpone(delay ?? TimeSpan.Zero)
            .Because(error is null ? $"{text}." : ErrorText.Of(text, error));
        return Settlement.Of(held, result);
    }

    private Settlement Abandon(HeldJob held)
    {
        var text = $"The job had to stop, because {held.WhyStopped}. Its handler has not ended within 5 s, and is "
            + "abandoned.";
        worker.Log.Error($"The job {held.Name} is still running. {text} Pass its token to each call that may wait.");
        return IsCutOff(held) ? CutOff(held, error: null) : Settlement.Failure(held, text);
    }

    /// <summary>Waits until the handler has ended, or the job cannot keep its lease any longer.</summary>
    private async Task<Settlement> DelayAsync(
        HeldJob held, Task<(JobOutcome?, Exception?)> call, Settlement abandonment, Action? onLateDone)
    {
        await Task.WhenAny(call.WaitAsync(CancellationToken.None), held.WaitUntilOverAsync()).ConfigureAwait(false);
        if (!call.IsCompleted)
        {
            _ = NoteLateDoneAsync(call, onLateDone);
            return abandonment;
        }

        var (result, error) = await call.WaitAsync(CancellationToken.None).ConfigureAwait(false);
        return ReportOf(held, result, error);
    }

    private async Task WatchAbandonedAsync(HeldJob held, Task<(JobOutcome?, Exception?)> call)
    {
        // The handler may block a thread of the pool, but no longer has a slot.
        using var thread = new ReservedThreads();
        thread.RaiseTo(1);
        worker.Health.AddAbandoned(held);
        worker.Meter.AddAbandoned(1);
        var (_, error) = await call.WaitAsync(CancellationToken.None).ConfigureAwait(false);
        worker.Meter.AddAbandoned(-1);
        worker.Health.RemoveAbandoned(held);
        worker.Log.Inform($"The abandoned handler of the job {held.Name} has ended.", error);
    }
}
