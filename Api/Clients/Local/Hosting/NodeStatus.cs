namespace TimeMachine.Local;

/// <summary>Whether a local node can be used, and if not, why. One thread changes it, and any thread may read it.
/// </summary>
internal sealed class NodeStatus
{
    private readonly TaskCompletionSource<string?> _directory = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<string?> _first = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile TaskCompletionSource<NodeAccess> _up = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile string _reason = "The node is starting.";
    private volatile string? _lastFailure;
    private volatile NodeRun? _starting;
    private volatile NodeAccess? _access;

    /// <summary>Null while the node is down.</summary>
    public NodeAccess? Access => _access;

    /// <summary>Why the node is down.</summary>
    public string Problem => _lastFailure ?? _starting?.Wait ?? _reason;

    /// <summary>Whether this process has found the directory in use.</summary>
    public bool HasMetOthers { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Returns null once a node's process runs on the directory, or another process has it. Otherwise it
    /// returns why the directory cannot be used.</summary>
    public Task<string?> WaitForDirectoryAsync(CancellationToken token) => _directory.Task.WaitAsync(token);

    /// <summary>Returns null once the node has been up, or the failure if it cannot start.</summary>
    public Task<string?> WaitForFirstResultAsync(TimeSpan timeout, TimeProvider time) =>
        _first.Task.WaitAsync(timeout, time);

    public Task<NodeAccess> WaitAsync(TimeSpan timeout, CancellationToken token) => _up.Task.WaitAsync(timeout, token);

    public void AcceptDirectory() => _directory.TrySetResult(null);

    public void SetStarting(NodeRun run)
    {
        _starting = run;
        AcceptDirectory();
    }

    public void SetUp(NodeAccess access)
    {
        SetDown("");
        _lastFailure = null;
        _access = access;
        _up.SetResult(access);
        _first.TrySetResult(null);
    }

    public void SetDown(string reason)
    {
        _reason = reason;
        _starting = null;
        _access = null;
        if (_up.Task.IsCompleted)
        {
            _up = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    /// <summary>Marks the node as paused, and clears the last failure.</summary>
    public void SetPaused(string reason)
    {
        _lastFailure = null;
        SetDown(reason);
    }

    public void SetFailed(string failure, bool failsTheStart)
    {
        _lastFailure = failure;
        SetDown(failure);
        if (failsTheStart)
        {
            EndStart(failure);
        }
    }

    public void SetStopped()
    {
        const string Stopped = "The application has stopped.";
        SetDown(Stopped);
        EndStart(Stopped);
    }

    private void EndStart(string failure)
    {
        _directory.TrySetResult(failure);
        _first.TrySetResult(failure);
    }
}
