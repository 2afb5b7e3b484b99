namespace TimeMachine.Client;

/// <summary>The jobs that all workers of a process hold. They are lost together in a crash, so this keeps those apart
/// that may cause one. Thread-safe.</summary>
/// <remarks>A crash counts against each job from its receipt until its report, and can come within a millisecond. So a
/// job is admitted before its receipt, and leaves after its report.
/// <para>One suspect runs at a time. A suspect that the next crash would make dead runs alone, because a new job may
/// crash too. It cannot wait for that under its lease. So it is released, all pulls pause until the other jobs have
/// ended, and its worker then pulls first.</para></remarks>
internal sealed class ProcessJobs
{
    private const int AloneFromLapses = 3;

    /// <summary>A job that runs for longer is no longer waited for.</summary>
    private static readonly TimeSpan DrainMax = TimeSpan.FromSeconds(5);

    /// <summary>A released suspect that has not returned by then has gone to another process.</summary>
    private static readonly TimeSpan ReturnMax = DrainMax + TimeSpan.FromSeconds(3);

    /// <summary>A long suspect delays the other jobs only for this time.</summary>
    private static readonly TimeSpan AloneMax = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan CheckEvery = TimeSpan.FromMilliseconds(100);

    private readonly Lock _gate = new();
    private readonly Dictionary<HeldJob, WorkerParts> _held = [];
    private HeldJob? _suspect;
    private Pause? _pause;

    public static ProcessJobs Current { get; } = new();

    private Pause? OpenPause => _pause is { IsOver: false } ? _pause : null;

    /// <summary>Gives a verdict to those jobs of a pull that must not begin.</summary>
    /// <returns>The other jobs.</returns>
    public List<HeldJob> Admit(WorkerParts worker, List<HeldJob> jobs)
    {
        var admitted = new List<HeldJob>();
        lock (_gate)
        {
            var hasDrained = OpenPause is { HasBegun: false } pause && pause.Worker == worker;
            _pause = hasDrained ? null : OpenPause;
            foreach (var job in jobs.OrderByDescending(static job => job.Job.Lapses))
            {
                if (Admit(worker, job, hasDrained) is { } refusal)
                {
                    job.Verdict.SetResult(refusal);
                }
                else
                {
                    admitted.Add(job);
                }
            }
        }

        return admitted;
    }

    public void Remove(HeldJob job)
    {
        lock (_gate)
        {
            _held.Remove(job);
            if (_suspect == job)
            {
                _suspect = null;
                _pause = null;
            }
        }
    }

    /// <summary>Waits until a worker may pull, or stops.</summary>
    public async Task WaitAsync(WorkerParts worker, CancellationToken stop)
    {
        while (IsPaused(worker) && !stop.IsCancellationRequested)
        {
            await Task.Delay(CheckEvery, worker.Time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Returns the sorted names of the jobs of some workers.</summary>
    public List<string> NamesOf(Func<WorkerParts, bool> isIncluded)
    {
        lock (_gate)
        {
            var jobs = _held.Where(held => isIncluded(held.Value));
            return [.. jobs.Select(static held => held.Key.Name).Order(StringComparer.Ordinal)];
        }
    }

    /// <returns>Null if the job may begin.</returns>
    private JobVerdict? Admit(WorkerParts worker, HeldJob job, bool hasDrained)
    {
        if (job.Job.IsSuspect && _suspect is not null)
        {
            return JobVerdict.Decline;
        }

        if (_pause is not null)
        {
            return JobVerdict.Release;
        }

        if (job.Job is { IsSuspect: true, Lapses: >= AloneFromLapses })
        {
            _pause = new Pause(worker, worker.Now, HasBegun: hasDrained || _held.Count == 0);
            if (!_pause.HasBegun)
            {
                return JobVerdict.Release;
            }
        }

        _suspect = job.Job.IsSuspect ? job : _suspect;
        _held.Add(job, worker);
        return null;
    }

    private bool IsPaused(WorkerParts worker)
    {
        lock (_gate)
        {
            return OpenPause is { } pause
                && (pause.HasBegun || pause.Worker != worker || (_held.Count > 0 && pause.Age < DrainMax));
        }
    }

    /// <summary>A time in which no other job begins, because a suspect of this worker runs alone, or is about to.
    /// </summary>
    private sealed record Pause(WorkerParts Worker, TimeSpan Since, bool HasBegun)
    {
        public TimeSpan Age => Worker.Now - Since;

        public bool IsOver => Age >= (HasBegun ? AloneMax : ReturnMax);
    }
}
