using System.Collections.Concurrent;
using TimeMachine.AspNetCore;

namespace TimeMachine.Client;

/// <summary>Calls handlers, and turns each call into a report, even if it never ends. Thread-safe.</summary>
internal sealed class JobRunner(WorkerParts worker)
{
    /// <summary>A handler that has not ended this long after it was told to stop is abandoned.</summary>
    public static readonly TimeSpan AbandonAfter = TimeSpan.FromSeconds(5);

    /// <summary>All workers of a process die together, so they share one turn for suspect jobs.</summary>
    private static readonly SemaphoreSlim SuspectTurn = new(1);

    private static readonly JobResult OtherSuspect =
        JobResult.Decline.Because("This process already runs another job whose last workers have died.");

    private static readonly JobResult StillRunning =
        JobResult.Decline.Because("An earlier attempt of this job is still running in this worker.");

    /// <summary>The webhook ids of the running handlers. A job that hangs thus takes only one thread.</summary>
    private readonly ConcurrentDictionary<string, HeldJob> _running = new();
    private readonly RepeatedFailure _declines = new(worker.Time);

    /// <param name="held">The job.</param>
    /// <param name="handler">Its handler.</param>
    /// <param name="onLateDone">Called if the handler is abandoned, and then still finishes its work.</param>
    public async Task<Settlement> RunAsync(HeldJob held, JobHandler handler, Action? onLateDone)
    {
        using var scope = worker.Log.BeginScope(held.Job);
        if (!held.Job.IsSuspect)
        {
            return await HandleAsync(held, handler, onLateDone).ConfigureAwait(false);
        }

        if (!await SuspectTurn.WaitAsync(TimeSpan.Zero).ConfigureAwait(false))
        {
            return ReportOf(held, OtherSuspect);
        }

        try
        {
            return await HandleAsync(held, handler, onLateDone).ConfigureAwait(false);
        }
        finally
        {
            SuspectTurn.Release();
        }
    }

    /// <summary>A stop or an outage is not the job's failure. If its lease has really lapsed, the node counts that.
    /// </summary>
    private static bool IsCutOff(HeldJob held) =>
        held.StopReason == JobStopReason.WorkerStopping || held.WhyStopped == LeaseKeeper.MayHaveLapsed;

    private async Task<Settlement> HandleAsync(HeldJob held, JobHandler handler, Action? onLateDone)
    {
        if (!_running.TryAdd(held.Job.WebhookId, held))
        {
            return ReportOf(held, StillRunning);
        }

        using var span = new JobSpan(worker, held.Job);
        var call = Task.Run(() => CallAsync(held, handler), CancellationToken.None);
        await Task.WhenAny(call, held.WaitForStopAsync()).ConfigureAwait(false);
        await ((Task)call.WaitAsync(AbandonAfter, worker.Time)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!call.IsCompleted)
        {
            _ = WatchAbandonedAsync(held, call, onLateDone);
            return span.End(Abandon(held), error: null);
        }

        var (result, error) = await call.ConfigureAwait(false);
        return span.End(result is null ? ReportOf(held, error!) : ReportOf(held, result), error);
    }

    private async Task<(JobResult? Result, Exception? Error)> CallAsync(HeldJob held, JobHandler handler)
    {
        try
        {
            var result = await handler(held.Job, held.Token).ConfigureAwait(false);
            return (result ?? throw new InvalidOperationException("The handler returned null."), null);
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

    private Settlement ReportOf(HeldJob held, JobResult result)
    {
        if (result == JobResult.Done && held.WhyStopped is { } why)
        {
            worker.Log.Warn(
                $"The job {held.Name} counts as done, although it was told to stop, because {why}. If its work is "
                + "unfinished, the handler must throw instead of returning.");
        }
        else if (result.IsNever)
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
        if (IsCutOff(held))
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
            ErrorStack = ErrorText.StackOf(error),
        };
    }

    private Settlement CutOff(HeldJob held, Exception? error)
    {
        worker.Log.Warn($"The job {held.Name} is postponed, because {held.WhyStopped}.", error);
        var result = JobResult.Postpone(TimeSpan.Zero).Because($"The job had to stop, because {held.WhyStopped}.");
        return Settlement.Of(held, result);
    }

    private Settlement Abandon(HeldJob held)
    {
        var text = $"The job had to stop, because {held.WhyStopped}. Its handler has not ended within 5 s, and is "
            + "abandoned.";
        worker.Log.Error($"The job {held.Name} is still running. {text} Pass its token to each call that may wait.");
        return IsCutOff(held) ? CutOff(held, error: null) : Settlement.Failure(held, text);
    }

    private async Task WatchAbandonedAsync(HeldJob held, Task<(JobResult?, Exception?)> call, Action? onLateDone)
    {
        // The handler may block a thread of the pool, but no longer has a slot.
        using var thread = new ReservedThreads(1);
        worker.Health.AddAbandoned(held);
        worker.Meter.AddAbandoned(1);
        var (result, error) = await call.WaitAsync(CancellationToken.None).ConfigureAwait(false);
        if (result == JobResult.Done)
        {
            onLateDone?.Invoke();
        }

        worker.Meter.AddAbandoned(-1);
        worker.Health.RemoveAbandoned(held);
        worker.Log.Inform($"The abandoned handler of the job {held.Name} has ended.", error);
    }
}
