using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Node;

/// <summary>Defers new work while memtables or log entries are near their limits. The rest of that memory is for
/// deliveries and cancels.</summary>
internal sealed class MemoryWaits(NodeContext node) : Duty
{
    /// <summary>A call that has waited this long is refused as overloaded, in ms. Its router then repeats it.</summary>
    private const int WaitMsMax = 400;

    /// <summary>A turn resumes at most this many calls, so that it stays short.</summary>
    private const int CallsPerTurn = 256;

    /// <summary>Resumed calls use memory only later, so a turn resumes at most this many bytes of meta.</summary>
    private const int BytesPerTurn = 1 << 20;

    private readonly Queue<(WriteCall Call, MonoMs Until)> _deferred = new();
    private bool _isResuming;

    /// <summary>How many calls have waited for memory.</summary>
    public long WaitCount { get; private set; }

    /// <summary>Whether new work must be deferred. It also waits behind earlier work, which keeps the order.</summary>
    public bool MustDefer => !_isResuming && (IsShort || _deferred.Count > 0);

    private bool IsShort => node.Replicas.Checkpoints.IsShort || node.Engine.Entries.IsFull;

    public override bool HasWork(MonoMs now) => _deferred.Count > 0 && !IsShort;

    public override MonoMs NextDeadline(MonoMs now) => _deferred.TryPeek(out var first) ? first.Until : MonoMs.Never;

    public void Defer(in WriteCall call, MonoMs now)
    {
        WaitCount++;
        node.Calls.Open();
        _deferred.Enqueue((call, now + WaitMsMax));
    }

    public override void Advance(MonoMs now, NodeOutput output)
    {
        _isResuming = true;
        var bytes = 0;
        for (var count = 0; count < CallsPerTurn && bytes < BytesPerTurn && HasWork(now); count++)
        {
            var call = _deferred.Dequeue().Call;
            bytes += call.Request.PayloadBytes;
            node.Calls.Resume(call, now, output);
        }

        _isResuming = false;
        while (NextDeadline(now) <= now)
        {
            node.Calls.Answer(_deferred.Dequeue().Call.Token, new JobAnswer(ErrorCode.Overloaded), output);
        }
    }
}
