using System.Runtime.InteropServices;
using Address = TimeMachine.Storage.JobStore.RowMemory.Address;

namespace TimeMachine.Storage.JobStore;

/// <summary>The keys of a memtable, in a hash table with linear probing. The address of a row's value is stored before
/// its key. So an insert misses the cache once, and a scan needs no lookup.</summary>
internal sealed class KeyTable : IComparer<Address>
{
    private const int HeadBytes = 8;
    private readonly RowMemory _memory = new();

    /// <summary>The length is a power of two, and at least a quarter of the slots are free.</summary>
    private Slot[] _slots = new Slot[16];

    public int Count { get; private set; }

    public ReadOnlySpan<byte> this[Address row] => _memory[row][HeadBytes..];

    public Memory<byte> MemoryOf(Address row) => _memory.MemoryOf(row)[HeadBytes..];

    public Address ValueOf(Address row) => MemoryMarshal.Read<Address>(_memory[row]);

    public int Compare(Address x, Address y) => this[x].SequenceCompareTo(this[y]);

    /// <summary>Returns the address of a key's value; null if the key is absent.</summary>
    public Address? Find(ReadOnlySpan<byte> key) =>
        SlotOf(key, HashOf(key)) is { IsFree: false } slot ? ValueOf(slot.Row) : null;

    /// <summary>Sets the address of a key's value, and returns whether the key is new.</summary>
    public bool Put(ReadOnlySpan<byte> key, Address value, out Address row)
    {
        if (Count == _slots.Length / 4 * 3)
        {
            Grow();
        }

        var hash = HashOf(key);
        ref var slot = ref SlotOf(key, hash);
        var isNew = slot.IsFree;
        if (isNew)
        {
            slot = new Slot(hash, _memory.Take(HeadBytes + key.Length));
            key.CopyTo(_memory[slot.Row][HeadBytes..]);
            Count++;
        }

        row = slot.Row;
        MemoryMarshal.Write(_memory[row], in value);
        return isNew;
    }

    // Clients choose the keys. The string hash has a secret seed, so they cannot force collisions. The cast drops the
    // last byte of an odd-length key, so that byte is mixed in afterwards.
    private static int HashOf(ReadOnlySpan<byte> key) =>
        HashCode.Combine(string.GetHashCode(MemoryMarshal.Cast<byte, char>(key)), key.IsEmpty ? 0 : key[^1]);

    /// <summary>Returns the slot that has a key, or the free one where it belongs.</summary>
    private ref Slot SlotOf(ReadOnlySpan<byte> key, int hash)
    {
        var mask = _slots.Length - 1;
        for (var at = hash & mask; ; at = (at + 1) & mask)
        {
            ref var slot = ref _slots[at];
            if (slot.IsFree || (slot.Hash == hash && key.SequenceEqual(this[slot.Row])))
            {
                return ref slot;
            }
        }
    }

    private void Grow()
    {
        var larger = new Slot[2 * _slots.Length];
        var mask = larger.Length - 1;
        foreach (var slot in _slots)
        {
            if (slot.IsFree)
            {
                continue;
            }

            var at = slot.Hash & mask;
            while (!larger[at].IsFree)
            {
                at = (at + 1) & mask;
            }

            larger[at] = slot;
        }

        _slots = larger;
    }

    private readonly record struct Slot(int Hash, Address Row)
    {
        public bool IsFree => Row.Length == 0;
    }
}
