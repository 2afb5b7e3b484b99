namespace TimeMachine.Client;

/// <summary>The stages of a worker's stop. They count from its start, however long the last pull takes.</summary>
internal sealed class WorkerStop : IDisposable
{
    private static readonly TimeSpan LastPullMax = TimeSpan.FromSeconds(4);

    /// <summary>With the default settings, a stop thus ends within the 30 s that a host or Kubernetes allows.</summary>
    private static readonly TimeSpan LastReportsMax = TimeSpan.FromSeconds(4);

    private readonly CancellationToken _signal;
    private readonly CancellationTokenRegistration _onSignal;
    private readonly CancellationTokenSource _begun = new();
    private readonly CancellationTokenSource _pullOverdue;
    private readonly CancellationTokenSource _cutOff;
    private readonly CancellationTokenSource _over;
    private readonly Lock _gate = new();
    private bool _isDisposed;

    public WorkerStop(TimeSpan stopWithin, TimeProvider time, CancellationToken signal)
    {
        _signal = signal;
        _pullOverdue = new(Timeout.InfiniteTimeSpan, time);
        _cutOff = new(Timeout.InfiniteTimeSpan, time);
        _over = new(Timeout.InfiniteTimeSpan, time);
        Begun = _begun.Token;
        Begun.Register(() => CancelAfter(_pullOverdue, LastPullMax));
        Begun.Register(() => CancelAfter(_cutOff, stopWithin));
        CutOff.Register(() => CancelAfter(_over, JobRunner.AbandonAfter + LastReportsMax));
        _onSignal = signal.Register(Begin);
    }

    /// <summary>True from the signal on, even while other callbacks of its token delay <see cref="Begun"/>.</summary>
    public bool HasBegun => _signal.IsCancellationRequested || Begun.IsCancellationRequested;

    /// <summary>The worker asks for no more jobs, and begins none.</summary>
    public CancellationToken Begun { get; }

    /// <summary>The worker no longer waits for its last pull.</summary>
    public CancellationToken PullOverdue => _pullOverdue.Token;

    /// <summary>The running handlers must stop.</summary>
    public CancellationToken CutOff => _cutOff.Token;

    /// <summary>The worker no longer waits for its reports.</summary>
    public CancellationToken Over => _over.Token;

    public void Begin() => _begun.Cancel();

    /// <summary>Ends the time that the running handlers have left after <see cref="Begin"/>.</summary>
    public void Hurry() => _cutOff.Cancel();

    public void Dispose()
    {
        _onSignal.Dispose();
        lock (_gate)
        {
            _isDisposed = true;
        }

        _begun.Dispose();
        _pullOverdue.Dispose();
        _cutOff.Dispose();
        _over.Dispose();
    }

    /// <summary>An idle worker may have ended before all callbacks of a stage have run.</summary>
    private void CancelAfter(CancellationTokenSource stage, TimeSpan delay)
    {
        lock (_gate)
        {
            if (!_isDisposed)
            {
                stage.CancelAfter(delay);
            }
        }
    }
}
