using TimeMachine.Core.Encoding;

namespace TimeMachine.Storage.JobStore;

/// <summary>Finds the block of a key in a segment. The root stays in memory, and names the leaves. A leaf is read
/// through the cache, and lists runs. A run is the rows within one block, or one row that crosses blocks.</summary>
/// <remarks>The index is derived from the segment. Format: docs/formats/job-store.md.</remarks>
internal sealed class SegmentIndex : IDisposable
{
    public const string Category = ".index";
    public const byte Version = 1;

    private const int EndBytes = sizeof(byte) + (4 * sizeof(long));

    /// <summary>A block of the index serves many more lookups than a block of rows.</summary>
    private const byte Credit = 4;

    private readonly Lock _replacing = new();
    private readonly byte[] _root;
    private readonly int[] _entries;
    private volatile CachedFile _file;

    /// <summary>Damaged files that other threads may still be reading; null once the index is closed.</summary>
    private List<CachedFile>? _replaced = [];

    private SegmentIndex(CachedFile file, byte[] root)
    {
        _file = file;
        _root = root;
        var entries = new List<int>();
        for (var reader = new ByteReader(root); reader.Remaining > 0;)
        {
            entries.Add(reader.Position);
            reader.Bytes();
            reader.VarI64();
            reader.VarInt();
        }

        _entries = [.. entries];
    }

    /// <summary>Writes the index again from its rows, and opens it.</summary>
    public Func<SegmentIndex>? Build { get; set; }

    public int LeafCount => _entries.Length;

    public long ResidentBytes => _root.Length + ((long)_entries.Length * sizeof(int)) + _file.Blocks.TableBytes;

    /// <summary>Takes over a file, and closes it after an error.</summary>
    /// <exception cref="StoreDamagedException">The file is damaged, or does not describe these rows.</exception>
    public static SegmentIndex Open(BlockFile file, (long Id, long Rows, long Bytes) segment, StoreResources shared)
    {
        try
        {
            using var buffer = new PooledBytes();
            var endAt = file.Length - EndBytes;
            file.ReadBlocks(endAt, EndBytes, buffer);
            var end = new ByteReader(buffer.Span[^EndBytes..]);
            if (end.U8() != Version || (end.I64(), end.I64(), end.I64()) != segment)
            {
                throw new StoreDamagedException($"the index of segment {segment.Id} describes other rows");
            }

            var restBytes = (int)(file.Length - end.I64());
            file.ReadBlocks(file.Length - restBytes, restBytes, buffer);
            return new SegmentIndex(new CachedFile(file, shared, Credit), buffer.Span[^restBytes..^EndBytes].ToArray());
        }
        catch (Exception)
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Returns the only leaf that can have a key.</summary>
    public int FindLeaf(ReadOnlySpan<byte> key)
    {
        var low = 0;
        var high = _entries.Length - 1;
        while (low < high)
        {
            var middle = (low + high + 1) / 2;
            if (EntryOf(middle).Bytes().SequenceCompareTo(key) <= 0)
            {
                low = middle;
            }
            else
            {
                high = middle - 1;
            }
        }

        return low;
    }

    public bool TryReadLeaf(int leaf, PooledBytes into, DiskAccess access)
    {
        var entry = EntryOf(leaf);
        entry.Bytes();
        var offset = entry.VarI64();
        var length = entry.VarInt();
        var file = _file;
        try
        {
            return file.TryRead(offset, length, into.Resize(length), access);
        }
        catch (StoreDamagedException) when (Build is not null)
        {
            Replace(file);
            return _file.TryRead(offset, length, into.Span, access);
        }
    }

    /// <summary>Replaces the file, which a scrub has found damaged.</summary>
    /// <exception cref="StoreDamagedException">The rows are damaged too.</exception>
    public void Rebuild() => Replace(_file);

    public void Dispose()
    {
        lock (_replacing)
        {
            _replaced?.ForEach(static file => file.Dispose());
            _replaced = null;
            _file.Dispose();
        }
    }

    private void Replace(CachedFile damaged)
    {
        lock (_replacing)
        {
            ObjectDisposedException.ThrowIf(_replaced is null, this);
            if (damaged != _file)
            {
                return;
            }

            // Running cursors hold positions in the leaves, so the new file must have the same layout.
            var built = Build!();
            if (!built._root.AsSpan().SequenceEqual(_root))
            {
                built.Dispose();
                throw new StoreDamagedException("an index was built again with other settings, and needs a restart");
            }

            _replaced.Add(damaged);
            _file = built._file;
        }
    }

    private ByteReader EntryOf(int leaf) => new(_root.AsSpan(_entries[leaf]));
}
