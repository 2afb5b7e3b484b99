using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace TimeMachine.Storage.JobStore;

/// <summary>Caches the results of a node's latest searches in segments, in a fixed amount of memory. A command finds
/// its prefetched rows here. Thread-safe.</summary>
/// <remarks>
/// A result is keyed by segment file. That file never changes, and its number is never reused. So no result becomes
/// wrong, and writes and merges have nothing to invalidate.
/// The records form a ring outside the heap, in which new ones overwrite the oldest. Each bucket has the position of
/// its newest record, and each record that of the previous one. Positions only grow, so a position shows whether its
/// record still exists.
/// </remarks>
public sealed class FoundRows : IDisposable
{
    private const int BytesPerBucket = 128;

    /// <summary>Clients choose the keys, and can fill one bucket. Its older records then count as evicted.</summary>
    private const int ChainMax = 16;

    private readonly Lock _lock = new();
    private readonly NativeBuffer _memory;
    private readonly int _bucketCount;
    private readonly int _ringBytes;

    /// <summary>The position of the next record. It starts at twice the ring's size, so that the position 0 of an empty
    /// bucket counts as overwritten.</summary>
    private long _end;

    internal FoundRows(int bytesMax)
    {
        _bucketCount = Math.Max(1, bytesMax / BytesPerBucket);
        _ringBytes = _bucketCount * (BytesPerBucket - sizeof(long));
        _memory = new NativeBuffer(_bucketCount * BytesPerBucket);
        _end = 2L * _ringBytes;
        StoredBytesMax = Math.Min(8 * 1_024, _ringBytes / 4);
    }

    /// <summary>The memory in use.</summary>
    public long Bytes => BucketsBytes + Math.Min(Volatile.Read(ref _end) - (2L * _ringBytes), _ringBytes);

    /// <summary>Of a larger row, only the size is kept. Copying such a row costs more than finding it again.</summary>
    internal int StoredBytesMax { get; }

    private static int HeadBytes => Unsafe.SizeOf<Head>();

    private int BucketsBytes => _bucketCount * sizeof(long);

    /// <summary>Evicts all results. For tests.</summary>
    public void Clear()
    {
        lock (_lock)
        {
            _end += _ringBytes;
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _memory.Dispose();
        }
    }

    /// <summary>Returns the result of an earlier search; null if there is none.</summary>
    internal FoundRow? Find(long file, ReadOnlySpan<byte> key, ulong hash, int copiedBytesMax)
    {
        lock (_lock)
        {
            FoundRow? found = null;
            var position = BucketOf(file, hash);
            for (var left = ChainMax; left > 0 && found is null && position >= _end - _ringBytes; left--)
            {
                var record = RestOfRing(position);
                var head = MemoryMarshal.Read<Head>(record);
                if (head.File == file && key.SequenceEqual(record.Slice(HeadBytes, head.KeyBytes)))
                {
                    var stored = record.Slice(HeadBytes + head.KeyBytes, KeptBytesOf(head.StoredBytes));
                    found = new FoundRow(head.StoredBytes, stored.Length <= copiedBytesMax ? stored.ToArray() : []);
                }

                position = head.Previous;
            }

            GC.KeepAlive(_memory);
            return found;
        }
    }

    /// <summary>Keeps a result. It must have its bytes, unless they exceed <see cref="StoredBytesMax"/>.</summary>
    internal void Add(long file, ReadOnlySpan<byte> key, ulong hash, FoundRow found)
    {
        var stored = found.Stored.Span[..KeptBytesOf(found.StoredBytes)];
        var recordBytes = HeadBytes + key.Length + stored.Length;
        if (recordBytes > _ringBytes)
        {
            return;
        }

        lock (_lock)
        {
            var record = RestOfRing(_end);
            if (record.Length < recordBytes)
            {
                _end += record.Length;
                record = RestOfRing(_end);
            }

            ref var newest = ref BucketOf(file, hash);
            MemoryMarshal.Write(record, new Head(newest, file, key.Length, found.StoredBytes));
            key.CopyTo(record[HeadBytes..]);
            stored.CopyTo(record[(HeadBytes + key.Length)..]);
            newest = _end;
            _end += recordBytes;
            GC.KeepAlive(_memory);
        }
    }

    private int KeptBytesOf(int storedBytes) => storedBytes > StoredBytesMax ? 0 : Math.Max(0, storedBytes);

    /// <summary>The file is a part of the hash, because all vnodes have counters with the same keys.</summary>
    private ref long BucketOf(long file, ulong hash)
    {
        var bucket = (long)((hash ^ (ulong)file) % (ulong)_bucketCount);
        return ref MemoryMarshal.AsRef<long>(_memory.Slice(bucket * sizeof(long), sizeof(long)));
    }

    private Span<byte> RestOfRing(long position)
    {
        var offset = (int)(position % _ringBytes);
        return _memory.Slice(BucketsBytes + offset, _ringBytes - offset);
    }

    /// <summary>The header of a record. The key and the row's bytes follow it.</summary>
    private readonly record struct Head(long Previous, long File, int KeyBytes, int StoredBytes);
}
