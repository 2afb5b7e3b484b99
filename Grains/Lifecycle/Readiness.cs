using TimeMachine.Core.Loop;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>Whether the node is ready, and if not, what it waits for. Thread-safe.</summary>
internal sealed class Readiness(TimeProvider time, NodeServiceOptions? options = null)
{
    private static readonly TimeSpan SampleAgeMax = TimeSpan.FromSeconds(2);
    private volatile string _notReady = "the node is starting";
    private volatile string _notFilled = "the node waits for the cluster";
    private volatile string _attendance = "";
    private volatile Drain? _drain;
    private volatile bool _isStopping;
    private Action? _onReady = options?.OnReady;
    private long _notedAt;

    /// <summary>Whether the process is about to end. The node then never becomes ready again.</summary>
    public bool IsStopping => _isStopping;

    /// <summary>Whether an operator has asked the node to lead nothing, because it will be stopped soon.</summary>
    public bool IsDrained => _drain is { } drain && time.GetElapsedTime(drain.BegunAt) < drain.Duration;

    /// <summary>Whether other nodes must not rely on this one, or move leaders to it.</summary>
    public bool IsLeaving => IsStopping || IsDrained;

    /// <inheritdoc cref="Cluster.INode.IsReady"/>
    public bool IsReady(out string reason)
    {
        reason = _isStopping ? "the node is stopping"
            : IsDrained ? OwnReadiness.Drained
            : (_notReady, _attendance) switch
            {
                (OwnReadiness.Unconfirmed, { Length: > 0 } attendance) => $"{OwnReadiness.Unconfirmed}: {attendance}",
                ("", _) => _notFilled,
                var (own, _) => own,
            };
        if (reason.Length == 0 && time.GetElapsedTime(Volatile.Read(ref _notedAt)) is var age && age > SampleAgeMax)
        {
            reason = $"the node's thread has not responded for {(int)age.TotalSeconds} s";
        }

        return reason.Length == 0;
    }

    /// <summary>Notes why the node is not ready. An empty reason means that it is, for the next two seconds.</summary>
    public void Note(string reason)
    {
        NoteTurn();
        _notReady = reason;
        AnnounceIfReady();
    }

    /// <summary>Notes that the node's thread responds. The last reason then holds for another two seconds.</summary>
    public void NoteTurn() => Volatile.Write(ref _notedAt, time.GetTimestamp());

    /// <summary>Notes how far the node is from having its share of the data; empty if it has it.</summary>
    public void NoteFilling(string progress)
    {
        _notFilled = progress;
        AnnounceIfReady();
    }

    /// <summary>Notes which nodes run while the system group has no leader; empty while it has one.</summary>
    public void NoteAttendance(string attendance) => _attendance = attendance;

    /// <summary>Starts a drain, which replaces any earlier one. A duration of zero ends the drain.</summary>
    public void DrainFor(TimeSpan duration) => _drain = new Drain(time.GetTimestamp(), duration);

    public void BeginStopping() => _isStopping = true;

    private void AnnounceIfReady()
    {
        // Of two threads that each remove a reason, one must see that both are gone.
        Interlocked.MemoryBarrier();
        if (_onReady is not null && IsReady(out _))
        {
            Interlocked.Exchange(ref _onReady, null)?.Invoke();
        }
    }

    private sealed record Drain(long BegunAt, TimeSpan Duration);
}
