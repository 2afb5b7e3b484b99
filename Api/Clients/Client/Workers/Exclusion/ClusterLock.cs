namespace TimeMachine.Client;

/// <summary>Keeps the jobs of an exclusive group apart, across processes.</summary>
/// <remarks>The lock is a job that is never due. Its meta names the holder, and it counts only while that job is
/// claimed. So it needs no lease of its own: it lasts through each fault that the holder's attempt survives, and ends
/// with that attempt. An attempt never resumes once it has ended, and the lock is replaced only at the version that
/// was read, so two attempts cannot both take it.</remarks>
internal sealed class ClusterLock(TimeMachineClient client, string group)
{
    /// <summary>The collection and the route of all locks. With a route of their own, they do not count as waiting jobs
    /// of a type. The node knows this name, and leaves locks out of bulk operations.</summary>
    public const string Home = "exclusive-locks";

    private static readonly TimeSpan Never = TimeSpan.FromDays(3_650);

    /// <summary>The last attempt that a higher fence of its own job has blocked.</summary>
    private (LockHolder Holder, long OwnFence)? _outranked;

    /// <summary>The name of the job that had the lock at the last call of <see cref="IsHeldAsync"/>.</summary>
    public string? LastHolder { get; private set; }

    private JobsClient Locks => client.Jobs(Home);

    /// <returns>The version of the lock; null if another attempt has it.</returns>
    public async Task<long?> TryTakeAsync(PulledJob job, CancellationToken token)
    {
        var own = new LockHolder(job.Collection, job.Id, job.Fence);
        var stored = await Locks.GetAsync(group, token).ConfigureAwait(false);
        if (HolderOf(stored) is { } holder && await BlocksAsync(holder, own, token).ConfigureAwait(false))
        {
            return null;
        }

        return await TryWriteAsync(job, stored?.Version, token).ConfigureAwait(false);
    }

    /// <summary>Gives the lock to a job. The caller must know that the holder at <paramref name="version"/> no longer
    /// needs it.</summary>
    /// <returns>The new version; null if the lock has changed meanwhile.</returns>
    public async Task<long?> TryWriteAsync(PulledJob job, long? version, CancellationToken token)
    {
        var meta = JsonSerializer.Serialize(new(job.Collection, job.Id, job.Fence), LockJson.Default.LockHolder);
        var spec = new JobSpec { Id = group, Route = Home, Meta = meta, Delay = Never };
        try
        {
            var taking = version is null
                ? Locks.CreateAsync(spec, null, token)
                : Locks.PutAsync(spec, new() { IfVersion = version }, token);
            return (await taking.ConfigureAwait(false)).Version;
        }
        catch (TimeMachineException refusal)
            when (refusal.Code is RequestError.JobExists or RequestError.VersionMismatch or RequestError.JobNotFound)
        {
            return null;
        }
    }

    public async Task<bool> IsHeldAsync(CancellationToken token)
    {
        if (HolderOf(await Locks.GetAsync(group, token).ConfigureAwait(false)) is not { } holder)
        {
            return false;
        }

        LastHolder = $"{holder.Collection}/{holder.Id}";
        return await IsRunningAsync(holder, token).ConfigureAwait(false);
    }

    /// <returns>False if another attempt has taken the lock meanwhile.</returns>
    public async Task<bool> TryFreeAsync(long version)
    {
        try
        {
            await Locks.CancelAsync(group, new() { IfVersion = version }).ConfigureAwait(false);
            return true;
        }
        catch (TimeMachineException refusal) when (refusal.Code == RequestError.VersionMismatch)
        {
            return false;
        }
    }

    /// <summary>A cancelled job has no meta.</summary>
    private static LockHolder? HolderOf(Job? stored) =>
        stored?.Meta is { } meta ? JsonSerializer.Deserialize(meta, LockJson.Default.LockHolder) : null;

    private async Task<bool> BlocksAsync(LockHolder holder, LockHolder own, CancellationToken token) =>
        holder.Collection == own.Collection && holder.Id == own.Id
            ? IsOutranked(holder, own.Fence)
            : await IsRunningAsync(holder, token).ConfigureAwait(false);

    /// <summary>Of two attempts of one job, only the later one can still be claimed. It has the higher fence, unless
    /// the lock comes from a backup. But an attempt that was pulled after the lock was read is always later.</summary>
    private bool IsOutranked(LockHolder holder, long ownFence)
    {
        var isPulledSince = _outranked is { } last && last.Holder == holder && last.OwnFence < ownFence;
        if (holder.Fence <= ownFence || isPulledSince)
        {
            return false;
        }

        _outranked = (holder, ownFence);
        return true;
    }

    private async Task<bool> IsRunningAsync(LockHolder holder, CancellationToken token) =>
        await client.Jobs(holder.Collection).GetAsync(holder.Id, token).ConfigureAwait(false)
            is { State: JobState.Running };
}

/// <summary>The meta of a lock. Instances of different releases read it, so its fields never change.</summary>
internal sealed record LockHolder(string Collection, string Id, long Fence);
