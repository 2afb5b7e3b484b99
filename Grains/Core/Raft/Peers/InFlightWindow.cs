namespace TimeMachine.Core.Raft;

/// <summary>The unacknowledged appends to one peer, in a ring buffer that grows and never shrinks.</summary>
/// <remarks>The caller enforces <see cref="RaftOptions.WindowMessagesMax"/> and WindowBytesMax.</remarks>
internal sealed class InFlightWindow
{
    private (LogIndex Last, int Bytes)[] _ring = [];
    private int _head;

    public int Count { get; private set; }

    public long Bytes { get; private set; }

    /// <summary>Adds a message. Its <paramref name="last"/> index must be above those of all earlier ones.</summary>
    public void Add(LogIndex last, int bytes)
    {
        if (Count == _ring.Length)
        {
            Grow();
        }

        _ring[(_head + Count) & (_ring.Length - 1)] = (last, bytes);
        Count++;
        Bytes += bytes;
    }

    /// <summary>Frees every message that ends at or below <paramref name="match"/>.</summary>
    public void FreeThrough(LogIndex match)
    {
        while (Count > 0 && _ring[_head].Last <= match)
        {
            FreeFirst();
        }
    }

    public void FreeFirst()
    {
        if (Count == 0)
        {
            return;
        }

        Bytes -= _ring[_head].Bytes;
        _head = (_head + 1) & (_ring.Length - 1);
        Count--;
    }

    public void Clear()
    {
        _head = 0;
        Count = 0;
        Bytes = 0;
    }

    private void Grow()
    {
        var larger = new (LogIndex Last, int Bytes)[Math.Max(8, _ring.Length * 2)];
        for (var i = 0; i < Count; i++)
        {
            larger[i] = _ring[(_head + i) & (_ring.Length - 1)];
        }

        _ring = larger;
        _head = 0;
    }
}
