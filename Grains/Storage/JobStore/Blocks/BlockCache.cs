using System.Runtime.InteropServices;

namespace TimeMachine.Storage.JobStore;

/// <summary>The decompressed blocks of all stores of a node, in a fixed amount of memory. Thread-safe.</summary>
/// <remarks>The memory is outside the garbage-collected heap, in slots of one size. A larger block takes several.
/// Readers get copies, so a slot can be reused at any time. Eviction follows the clock algorithm.</remarks>
public sealed class BlockCache : IDisposable
{
    internal const int SlotBytes = 4_096;

    /// <summary>One search for idle blocks visits this many slots, so that it holds the lock only briefly.</summary>
    private const int SweptSlotsMax = 8_192;

    private readonly Lock _lock = new();
    private readonly Dictionary<SlotKey, int> _slotOf = [];
    private readonly List<Slot> _slots = [];
    private readonly Stack<int> _free = new();
    private readonly NativeBuffer _memory;
    private readonly int _slotsMax;
    private int _hand;
    private int _swept;
    private int _nowSeconds;

    /// <summary>Reserves address space. The system supplies the memory when it is first used.</summary>
    public BlockCache(long bytesMax)
    {
        _slotsMax = (int)Math.Max(1, bytesMax / SlotBytes);
        _memory = new NativeBuffer((long)_slotsMax * SlotBytes);
    }

    /// <summary>The size of the slots in use.</summary>
    public long Bytes
    {
        get
        {
            lock (_lock)
            {
                return (long)_slotOf.Count * SlotBytes;
            }
        }
    }

    /// <summary>How many slots were freed because they were not read recently.</summary>
    public long ReleasedCount { get; private set; }

    /// <summary>Frees some of the slots that have been idle for too long, at most once a second.</summary>
    public void ReleaseIdle(int nowSeconds, int idleSeconds)
    {
        if (nowSeconds == _nowSeconds)
        {
            return;
        }

        lock (_lock)
        {
            _nowSeconds = nowSeconds;
            for (var left = Math.Min(SweptSlotsMax, _slots.Count); left > 0; left--)
            {
                _swept = (_swept + 1) % _slots.Count;
                if (nowSeconds - _slots[_swept].ReadAt > idleSeconds && _slotOf.Remove(_slots[_swept].Key))
                {
                    _slots[_swept] = default;
                    _free.Push(_swept);
                    ReleasedCount++;
                }
            }
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _memory.Dispose();
        }
    }

    /// <summary>Copies bytes of a slot, which then survives <paramref name="credit"/> passes of the clock.</summary>
    internal bool TryCopy(SlotKey key, int offset, Span<byte> into, byte credit)
    {
        lock (_lock)
        {
            if (!_slotOf.TryGetValue(key, out var slot))
            {
                return false;
            }

            _slots[slot] = new Slot(key, _nowSeconds, credit);
            BytesOf(slot).Slice(offset, into.Length).CopyTo(into);
            GC.KeepAlive(_memory);
            return true;
        }
    }

    internal void Add(SlotKey key, ReadOnlySpan<byte> bytes)
    {
        Invariant.Require(key.File > 0 && bytes.Length <= SlotBytes);
        lock (_lock)
        {
            if (_slotOf.ContainsKey(key))
            {
                return;
            }

            var slot = TakeSlot();
            bytes.CopyTo(BytesOf(slot));
            _slots[slot] = new Slot(key, _nowSeconds, Credit: 1);
            _slotOf.Add(key, slot);
        }
    }

    private Span<byte> BytesOf(int slot) => _memory.Slice((long)slot * SlotBytes, SlotBytes);

    private int TakeSlot()
    {
        if (_free.TryPop(out var free))
        {
            return free;
        }

        if (_slots.Count < _slotsMax)
        {
            _slots.Add(default);
            return _slots.Count - 1;
        }

        var slots = CollectionsMarshal.AsSpan(_slots);
        while (true)
        {
            _hand = (_hand + 1) % slots.Length;
            if (slots[_hand].Credit == 0)
            {
                _slotOf.Remove(slots[_hand].Key);
                return _hand;
            }

            slots[_hand].Credit--;
        }
    }

    /// <summary>Files are numbered from 1, and no number is reused. The offset is that of the slot's first byte.
    /// </summary>
    internal readonly record struct SlotKey(long File, long Offset);

    private record struct Slot(SlotKey Key, int ReadAt, byte Credit);
}
