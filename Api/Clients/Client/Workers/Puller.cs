namespace TimeMachine.Client;

/// <summary>Sends the pulls of one run of a worker, and decides what follows a failed one.</summary>
/// <param name="worker">The worker.</param>
/// <param name="stop">Ends a pause.</param>
/// <param name="overdue">Ends an open pull.</param>
internal sealed class Puller(WorkerParts worker, CancellationToken stop, CancellationToken overdue)
{
    /// <summary>A stopping worker awaits its pull, because the response may have jobs. So a pull is short.</summary>
    public static readonly TimeSpan Wait = TimeSpan.FromSeconds(2);

    /// <returns>Null if the pull has failed. The pause before the next one is then over.</returns>
    /// <exception cref="TimeMachineException">A node has refused a standalone worker.</exception>
    public async Task<PulledJobs?> TryPullAsync(int freeCount, bool offersReceipts)
    {
        try
        {
            var body = new PullBody(freeCount, Wait, worker.Options.Name);
            var pulled = await worker.Calls.PullAsync(body, offersReceipts, stop, overdue).ConfigureAwait(false);
            if (worker.Health.Pulls.End() | worker.Health.Refusals.End())
            {
                worker.Log.Inform("Jobs can be pulled again.");
            }

            return pulled;
        }
        catch (OperationCanceledException) when (overdue.IsCancellationRequested)
        {
            return null;
        }
        catch (TimeMachineException error) when (worker.Options.IsHosted || !IsFinal(error))
        {
            var pause = IsFinal(error) ? NoteRefusal(error) : NoteFailure(error.Error);
            worker.Meter.CountFailedRequest("pull");
            await Task.Delay(pause, worker.Time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            return null;
        }
    }

    private static bool IsFinal(TimeMachineException error) => error.Error.RefusesWorker
        || (error.InnerException as ObjectDisposedException)?.ObjectName == typeof(HttpClient).FullName;

    private TimeSpan NoteRefusal(TimeMachineException error)
    {
        var text = $"The cluster refuses the worker. The worker tries again. {error.Message}";
        if (worker.Health.Refusals.Note(text))
        {
            worker.Log.Error(text);
        }

        return RepeatedFailure.PauseMax;
    }

    private TimeSpan NoteFailure(RequestError error)
    {
        var text = $"No jobs can be pulled. The worker tries again. {error.Message}";
        if (!stop.IsCancellationRequested && worker.Health.Pulls.Note(text))
        {
            worker.Log.Warn(text);
        }

        var backoff = worker.Health.Pulls.Pause ?? TimeSpan.Zero;
        var asked = error.RetryAfter ?? TimeSpan.Zero;
        return TimeSpan.FromTicks(Math.Clamp(asked.Ticks, backoff.Ticks, RepeatedFailure.PauseMax.Ticks));
    }
}
