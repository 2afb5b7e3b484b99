using System.Runtime.InteropServices;

namespace TimeMachine.Core.Node;

/// <summary>Counts the bytes of the jobs that wait for this node's polls, or are expected from its grants. A database
/// gets at most as much as remains free.</summary>
internal sealed class PullMemory(long bytesMax)
{
    /// <summary>Routes with small jobs may exceed their database's share by this fraction of the memory.</summary>
    private const int SmallPart = 8;

    private readonly Dictionary<string, long> _bytesOfDatabase = [];

    public long Bytes { get; private set; }

    /// <summary>Whether memory has become free since the owner last cleared this flag.</summary>
    public bool HasFreed { get; set; }

    /// <summary>Returns how many more bytes a database may use; 0 or less if none.</summary>
    public long RoomOf(string database, bool isSmall)
    {
        var freeBytes = bytesMax - Bytes;
        var shareBytes = (freeBytes - _bytesOfDatabase.GetValueOrDefault(database)) / 2;
        var extraBytes = isSmall ? bytesMax / SmallPart : 0;
        return Math.Min(freeBytes, shareBytes + extraBytes);
    }

    public void Add(string database, long change)
    {
        Bytes += change;
        HasFreed |= change < 0;
        ref var bytes = ref CollectionsMarshal.GetValueRefOrAddDefault(_bytesOfDatabase, database, out _);
        bytes += change;
        if (bytes == 0)
        {
            _bytesOfDatabase.Remove(database);
        }
    }
}
