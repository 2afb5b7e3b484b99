namespace TimeMachine.Client;

/// <summary>Lets a worker run a job only while no other job of its exclusive group runs.</summary>
/// <remarks>The worker does not pull while the group is busy, and releases a job that it has pulled nevertheless. So
/// the job waits in the cluster, and uses up neither its attempts, nor its timeout, nor a slot.
/// <para>In a backlog, the worker stays in the group for one more pull, and passes the lock on with one write. A lock
/// that it keeps blocks other instances until its holder has been reported.</para></remarks>
internal sealed class ExclusiveWorker(
    ExclusiveGroup group, TimeMachineClient client, WorkerLog log, RepeatedFailure failures)
{
    /// <summary>A kept lock is freed after this time if the next job has not begun, for example because reports fail.
    /// </summary>
    public static readonly TimeSpan KeepMax = TimeSpan.FromMilliseconds(750);

    /// <summary>The first pause between reads of another instance's lock. It doubles, so a short job causes only a
    /// short wait.</summary>
    private static readonly TimeSpan FirstPoll = TimeSpan.FromMilliseconds(25);

    private static readonly TimeSpan PollEveryMax = TimeSpan.FromSeconds(1);

    /// <summary>The report of a job frees its lock too, so it does not wait longer for that.</summary>
    private static readonly TimeSpan FreeWithin = TimeSpan.FromSeconds(1);

    /// <summary>Longer than the time between two tries while a job waits.</summary>
    private static readonly TimeSpan ForgetAfter = TimeSpan.FromMinutes(1);

    private readonly ClusterLock _lock = new(client, group.Name);

    /// <summary>Whether the last job did not get the cluster's lock. An idle worker does not read it.</summary>
    private volatile bool _isBlocked;

    /// <summary>The lock of the last job, while the worker stays in the group. The caller that removes it must use it,
    /// or free it.</summary>
    private KeptLock? _kept;

    /// <summary>Whether a loop of pulls will use or free a kept lock.</summary>
    private volatile bool _isPulling;

    private long _failureCount;

    public bool KeepsLock => Volatile.Read(ref _kept) is not null;

    public JobHandler Wrap(JobHandler handler) => (job, token) => RunAsync(handler, job, token);

    /// <summary>Waits until a pull is worthwhile, or until the worker stops. It never throws.</summary>
    public async Task WaitAsync(CancellationToken stop)
    {
        _isPulling = true;
        if (Volatile.Read(ref _kept) is { HasHadPull: false } kept)
        {
            kept.HasHadPull = true;
            return;
        }

        await FreeKeptAsync().ConfigureAwait(false);
        try
        {
            await (group.RequestExitAsync()?.WaitAsync(stop) ?? Task.CompletedTask).ConfigureAwait(false);
            await WaitForLockAsync(stop).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            // The next job finds out whether the group is still busy.
            _isBlocked = false;
        }
    }

    /// <summary>Leaves the group after the last pull. It never throws.</summary>
    public Task LeaveAsync()
    {
        _isPulling = false;
        return FreeKeptAsync();
    }

    public string DescribeHolder() =>
        $"The exclusive group '{group.Name}' is held by the job {group.Holder ?? _lock.LastHolder}.";

    /// <summary>Returns whether a job would have to be released. If its worker were killed before that, the crash
    /// would count against the job. It never throws.</summary>
    public async Task<bool> IsBusyAsync(CancellationToken stop)
    {
        if (group.RequestExitAsync() is not null)
        {
            return true;
        }

        try
        {
            _isBlocked = await IsHeldAsync(stop).ConfigureAwait(false);
            return _isBlocked;
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            return true;
        }
    }

    private async Task WaitForLockAsync(CancellationToken token)
    {
        if (!_isBlocked)
        {
            return;
        }

        await Task.Delay(failures.Pause ?? TimeSpan.Zero, client.Time, token).ConfigureAwait(false);
        for (var pause = FirstPoll; await IsHeldAsync(token).ConfigureAwait(false);)
        {
            await Task.Delay(pause, client.Time, token).ConfigureAwait(false);
            pause = 2 * pause < PollEveryMax ? 2 * pause : PollEveryMax;
        }

        _isBlocked = false;
    }

    private async Task<JobOutcome> RunAsync(JobHandler handler, PulledJob job, CancellationToken token)
    {
        var name = $"{job.Collection}/{job.Id}";
        var kept = Interlocked.Exchange(ref _kept, null);
        if (kept is not null)
        {
            group.PassTo(name);
        }
        else if (!group.TryEnter(client.Time, name))
        {
            return JobOutcome.Release;
        }

        long? version = null;
        try
        {
            version = await TryTakeAsync(job, kept, token).ConfigureAwait(false);
            _isBlocked = version is null;

            // If the lease was lost meanwhile, the lock may already have its next holder.
            return version is null || token.IsCancellationRequested
                ? JobOutcome.Release
                : await handler(job, token).ConfigureAwait(false);
        }
        finally
        {
            // A handler that was told to stop may have been abandoned, and its worker then waits for the group.
            if (version is { } own && _isPulling && !token.IsCancellationRequested && group.MayStay(client.Time))
            {
                _ = KeepAsync(new KeptLock(own));
            }
            else
            {
                await ExitAsync(version, isReported: false).ConfigureAwait(false);
            }
        }
    }

    private async Task KeepAsync(KeptLock kept)
    {
        Volatile.Write(ref _kept, kept);
        await Task.Delay(KeepMax, client.Time).ConfigureAwait(false);
        if (ReferenceEquals(Interlocked.CompareExchange(ref _kept, null, kept), kept))
        {
            await ExitAsync(kept.Version, isReported: true).ConfigureAwait(false);
        }
    }

    private Task FreeKeptAsync() =>
        Interlocked.Exchange(ref _kept, null) is { } kept
            ? ExitAsync(kept.Version, isReported: true)
            : Task.CompletedTask;

    private async Task ExitAsync(long? version, bool isReported)
    {
        await FreeAsync(version, isReported).WaitAsync(FreeWithin, client.Time, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

        // This is not awaited, so that the group's break between turns does not delay the job's report.
        _ = group.ExitAsync(client.Time);
    }

    private async Task<long?> TryTakeAsync(PulledJob job, KeptLock? kept, CancellationToken token)
    {
        try
        {
            var version = kept is null
                ? await _lock.TryTakeAsync(job, token).ConfigureAwait(false)
                : await _lock.TryWriteAsync(job, kept.Version, token).ConfigureAwait(false);
            failures.End();
            return version;
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            Note($"The job had to stop before it got the lock, because {job.Held?.WhyStopped}.", error: null);
            return null;
        }
        catch (Exception error) when (error is TimeMachineException or JsonException)
        {
            Note(error.Message, (error as TimeMachineException)?.Error);
            return null;
        }
    }

    private async Task<bool> IsHeldAsync(CancellationToken token)
    {
        try
        {
            return await _lock.IsHeldAsync(token).ConfigureAwait(false);
        }
        catch (Exception error) when (error is TimeMachineException or JsonException)
        {
            Note(error.Message, (error as TimeMachineException)?.Error);
            return false;
        }
    }

    private async Task FreeAsync(long? version, bool isReported)
    {
        try
        {
            if (version is { } own && !await _lock.TryFreeAsync(own).ConfigureAwait(false) && !isReported)
            {
                log.Warn($"A handler has outlived its attempt, so the lock '{group.Name}' has another holder.");
            }
        }
        catch (TimeMachineException error)
        {
            log.Inform($"The lock '{group.Name}' will end with the attempt of its holder. {error.Message}");
        }
    }

    private void Note(string reason, RequestError? error)
    {
        var text = $"The jobs wait, because the worker cannot take the lock '{group.Name}'. {reason}";
        if (error is null ? failures.Note(text) : failures.Note(text, error))
        {
            log.Warn(text);
        }

        _ = ForgetAsync(Interlocked.Increment(ref _failureCount));
    }

    /// <summary>If the waiting jobs are cancelled or run elsewhere, no success here ends a failure.</summary>
    private async Task ForgetAsync(long failureCount)
    {
        await Task.Delay(ForgetAfter, client.Time).ConfigureAwait(false);
        if (Interlocked.Read(ref _failureCount) == failureCount)
        {
            failures.End();
        }
    }

    private sealed record KeptLock(long Version)
    {
        public bool HasHadPull { get; set; }
    }
}
