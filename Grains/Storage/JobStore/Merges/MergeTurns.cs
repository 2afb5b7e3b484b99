namespace TimeMachine.Storage.JobStore;

/// <summary>Lets one merge at a time work on a tree. A long compaction pauses between two rows for a checkpoint, so
/// that memtables never wait for it.</summary>
/// <remarks>A turn does not belong to a thread, because ZoneTree runs each merge on a new one.</remarks>
internal sealed class MergeTurns
{
    private readonly object _gate = new();
    private volatile int _interruptCount;
    private volatile bool _isClosed;
    private volatile bool _isTaken;
    private volatile int _stepCount;
    private volatile bool _mayPause = true;

    /// <summary>Whether a compaction waits in <see cref="GiveWay"/>. No other compaction may begin.</summary>
    public bool IsPaused { get; private set; }

    public bool IsClosed => _isClosed;

    /// <summary>Changes with each turn and each merged row; null between turns. Any thread may ask.</summary>
    public int? Progress => _isTaken ? _stepCount : null;

    /// <summary>The pace of the running long compaction. It does not apply to a checkpoint during a pause.</summary>
    public MergePace? Pace { get; set; }

    /// <summary>Called when work begins to wait for its turn. For tests.</summary>
    public Action? OnWait { get; set; }

    /// <summary>Whether a checkpoint waits for a compaction to pause.</summary>
    private bool IsInterrupted => _interruptCount > 0;

    /// <summary>Waits for a turn, and runs work in it.</summary>
    public void Run(Action work, bool interrupts)
    {
        lock (_gate)
        {
            _interruptCount += interrupts ? 1 : 0;
            while (_isTaken || (IsPaused && !interrupts))
            {
                OnWait?.Invoke();
                Monitor.Wait(_gate);
            }

            _interruptCount -= interrupts ? 1 : 0;
            _stepCount++;
            _isTaken = true;
        }

        try
        {
            work();
        }
        finally
        {
            lock (_gate)
            {
                _isTaken = false;
                Monitor.PulseAll(_gate);
            }
        }
    }

    /// <summary>Runs a flush within the current turn. It must not pause, because a checkpoint flushes too.</summary>
    public void RunWithoutPause(Action flush)
    {
        _mayPause = false;
        try
        {
            flush();
        }
        finally
        {
            _mayPause = true;
        }
    }

    /// <summary>Called by a merge between two rows.</summary>
    /// <exception cref="OperationCanceledException">The tree is being closed.</exception>
    public void GiveWay()
    {
        _stepCount++;
        if (_isClosed)
        {
            throw new OperationCanceledException();
        }

        if (!IsPaused && !IsInterrupted)
        {
            Pace?.OnRow();
        }

        if (!IsInterrupted || !_mayPause)
        {
            return;
        }

        lock (_gate)
        {
            IsPaused = true;
            _isTaken = false;
            Monitor.PulseAll(_gate);
            while (_isTaken || IsInterrupted)
            {
                Monitor.Wait(_gate);
            }

            _isTaken = true;
            IsPaused = false;
        }
    }

    /// <summary>Cancels a running merge, and then closes the tree.</summary>
    public void Close(Action close)
    {
        _isClosed = true;
        Run(close, interrupts: false);
    }
}
