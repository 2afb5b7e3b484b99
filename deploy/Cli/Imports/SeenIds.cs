using System.IO.Hashing;
using System.Runtime.InteropServices;

namespace TimeMachine.Cli.Imports;

/// <summary>Finds the repeated ids of a file, in a fixed amount of memory.</summary>
internal sealed class SeenIds
{
    /// <summary>The most ids to remember. Only the cluster finds duplicates among later ids.</summary>
    private const int IdsMax = 1_500_000;

    private const int IdSlots = 1 << 21;

    /// <summary>A hash table, in which 0 is a free slot.</summary>
    private readonly ulong[] _idHashes = new ulong[IdSlots];

    private int _idCount;

    /// <summary>Remembers an id, and returns whether it was seen before.</summary>
    public bool IsRepeated(string id)
    {
        var hash = XxHash128.HashToUInt128(MemoryMarshal.AsBytes(id.AsSpan()));
        var slot = (int)(hash % IdSlots);
        var mark = (ulong)(hash >> 64) | 1;
        for (; _idHashes[slot] != 0; slot = (slot + 1) % IdSlots)
        {
            if (_idHashes[slot] == mark)
            {
                return true;
            }
        }

        _idHashes[slot] = ++_idCount <= IdsMax ? mark : 0;
        return false;
    }
}
