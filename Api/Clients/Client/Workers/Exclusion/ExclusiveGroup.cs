namespace TimeMachine.Client;

/// <summary>Keeps the handlers of an exclusive group apart within one application. Unlike the
/// <see cref="ClusterLock"/>, it stays closed for as long as a handler runs, even after its attempt. Thread-safe.
/// </summary>
internal sealed class ExclusiveGroup
{
    private const int NameCharsMax = 200;

    /// <summary>After jobs have run back to back for this long, the application takes a break. Otherwise its backlog
    /// would starve a type that only another application runs.</summary>
    private static readonly TimeSpan TurnMax = TimeSpan.FromSeconds(30);

    /// <summary>Long enough for another application to see that the lock is free, and to pull a job.</summary>
    private static readonly TimeSpan Break = TimeSpan.FromSeconds(2);

    private TaskCompletionSource? _running;
    private volatile bool _isWanted;

    // Only the caller that has entered uses these timestamps.
    private long _turnBeganAt;
    private long? _lastEndedAt;

    /// <exception cref="ArgumentException">The name cannot be the id of a lock.</exception>
    public ExclusiveGroup(string name)
    {
        if (!RestPath.IsName(name) || name.Length > NameCharsMax || name.Any(IsReserved))
        {
            throw new ArgumentException(
                $"Exclusive must be a name of 1 to {NameCharsMax} characters, without braces and control characters.");
        }

        Name = name;
    }

    public string Name { get; }

    /// <summary>The name of the job that has entered; null if there is none.</summary>
    public string? Holder { get; private set; }

    public bool TryEnter(TimeProvider time, string job)
    {
        var running = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        if (Interlocked.CompareExchange(ref _running, running, null) is not null)
        {
            _isWanted = true;
            return false;
        }

        Holder = job;
        if (_lastEndedAt is not { } endedAt || time.GetElapsedTime(endedAt) >= Break)
        {
            _turnBeganAt = time.GetTimestamp();
        }

        return true;
    }

    /// <summary>Returns whether the worker that holds the group may keep it for another job. It may not if its turn is
    /// over, or if another worker of this application waits.</summary>
    public bool MayStay(TimeProvider time) => !_isWanted && time.GetElapsedTime(_turnBeganAt) < TurnMax;

    /// <summary>Records the next job of the worker that has kept the group.</summary>
    public void PassTo(string job) => Holder = job;

    /// <summary>Opens the group at once, or after a break.</summary>
    public async Task ExitAsync(TimeProvider time)
    {
        _lastEndedAt = time.GetTimestamp();
        if (time.GetElapsedTime(_turnBeganAt) >= TurnMax)
        {
            await Task.Delay(Break, time).ConfigureAwait(false);
            _lastEndedAt = null;
        }

        Holder = null;
        _isWanted = false;
        Interlocked.Exchange(ref _running, null)!.SetResult();
    }

    /// <summary>Asks the worker that holds the group to leave it after its current job.</summary>
    /// <returns>A task that completes when it has left; null if the group is open.</returns>
    public Task? RequestExitAsync()
    {
        var running = Volatile.Read(ref _running);
        if (running is not null)
        {
            _isWanted = true;
        }

        return running?.Task;
    }

    private static bool IsReserved(char character) => character is '{' or '}' || char.IsControl(character);
}

/// <summary>Registered for each type with <see cref="JobTypeOptions{T}.Exclusive"/>.</summary>
internal sealed record ExclusiveRoute(string Route, ExclusiveGroup Group);
