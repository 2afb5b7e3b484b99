using System.IO.Hashing;
using System.Numerics;
using System.Runtime.InteropServices;
using TimeMachine.Core.Encoding;

namespace TimeMachine.Storage.JobStore;

/// <summary>
/// A Bloom filter over the keys of one segment. It may report a missing key as present, never the reverse. The bits of
/// a key are in one block of 64 bytes (Putze, Sanders, Singler 2007).
/// </summary>
/// <remarks>File format: docs/formats/job-store.md.</remarks>
internal sealed class KeyFilter
{
    private const int BlockBytes = 64;
    private const int WordsPerBlock = BlockBytes / sizeof(ulong);
    private const int ProbesMax = 8;
    private const byte PrefixesMark = 1;
    private readonly ulong[] _words;
    private readonly int _probeCount;

    private KeyFilter(ulong[] words, int probeCount)
    {
        _words = words;
        _probeCount = probeCount;
        UnfoldedBlockCount = words.Length / WordsPerBlock;
    }

    public long Bytes => (long)_words.Length * sizeof(ulong);

    public bool CanFold => _words.Length > WordsPerBlock;

    /// <summary>Whether the filter also holds the <see cref="IdPrefixes"/> of its keys. Those up to version 0.5.0 do
    /// not.</summary>
    public bool HasPrefixes { get; private init; } = true;

    private int UnfoldedBlockCount { get; init; }

    private int FoldCount { get; init; }

    /// <summary>Creates an empty filter. If it would exceed its limit, each key gets fewer bits.</summary>
    public static KeyFilter For(long keyCount, int bitsPerKey, long bytesMax)
    {
        var blocks = Math.Min((keyCount * bitsPerKey / (8 * BlockBytes)) + 1, bytesMax / BlockBytes);

        // The false positive rate is lowest with ln 2 times as many probes as bits per key.
        var probes = 7 * blocks * 8 * BlockBytes / (10 * Math.Max(1, keyCount));
        return new KeyFilter(new ulong[blocks * WordsPerBlock], (int)Math.Clamp(probes, 1, ProbesMax));
    }

    public static ulong HashOf(ReadOnlySpan<byte> key) => XxHash3.HashToUInt64(key);

    /// <returns>Null if the bytes are malformed.</returns>
    public static KeyFilter? Read(ref ByteReader reader)
    {
        var probeCount = reader.U8();
        var bytes = reader.Bytes();
        var hasPrefixes = reader.Remaining > 0 && reader.U8() == PrefixesMark;
        return probeCount is >= 1 and <= ProbesMax && !bytes.IsEmpty && bytes.Length % BlockBytes == 0
            ? new KeyFilter(MemoryMarshal.Cast<byte, ulong>(bytes).ToArray(), probeCount) { HasPrefixes = hasPrefixes }
            : null;
    }

    /// <summary>Returns a filter of half the size for the same keys, by combining each pair of blocks.</summary>
    public KeyFilter Fold()
    {
        var blockCount = _words.Length / WordsPerBlock;
        var words = new ulong[(blockCount + 1) / 2 * WordsPerBlock];
        for (var word = 0; word < _words.Length; word++)
        {
            var (block, inBlock) = Math.DivRem(word, WordsPerBlock);
            words[(block / 2 * WordsPerBlock) + inBlock] |= _words[word];
        }

        return new KeyFilter(words, _probeCount)
        {
            UnfoldedBlockCount = UnfoldedBlockCount,
            FoldCount = FoldCount + 1,
            HasPrefixes = HasPrefixes,
        };
    }

    public void Write(ByteWriter writer)
    {
        Invariant.Require(FoldCount == 0 && HasPrefixes);
        writer.U8((byte)_probeCount);
        writer.Bytes(MemoryMarshal.AsBytes(_words.AsSpan()));
        writer.U8(PrefixesMark);
    }

    public void Add(ulong hash)
    {
        var block = BlockOf(hash);
        for (var probe = 0; probe < _probeCount; probe++)
        {
            var bit = BitOf(hash, probe);
            block[bit >> 6] |= 1UL << (bit & 63);
        }
    }

    public bool MayContain(ulong hash)
    {
        var block = BlockOf(hash);
        for (var probe = 0; probe < _probeCount; probe++)
        {
            var bit = BitOf(hash, probe);
            if ((block[bit >> 6] & (1UL << (bit & 63))) == 0)
            {
                return false;
            }
        }

        return true;
    }

    private Span<ulong> BlockOf(ulong hash)
    {
        var block = (int)Math.BigMul(hash, (ulong)UnfoldedBlockCount, out _) >> FoldCount;
        return _words.AsSpan(block * WordsPerBlock, WordsPerBlock);
    }

    // Mixes the hash differently for each probe. The hash's high bits are already used to choose the block.
    private static int BitOf(ulong hash, int probe)
    {
        var mixed = BitOperations.RotateLeft(hash * 0x9E3779B97F4A7C15UL, probe * 8) * 0xD6E8FEB86659FD93UL;
        return (int)(mixed >> 55);
    }
}
