using System.Buffers.Binary;
using System.Numerics;

namespace TimeMachine.Grains.Activities;

/// <summary>Reads the part of Orleans' wire format that the file of the history uses. A local node has no Orleans.
/// </summary>
/// <remarks>Format: docs/formats/history.md.</remarks>
internal sealed class WireReader
{
    private const int DepthMax = 16;

    private readonly byte[] _bytes;

    /// <summary>A reference is the position of an earlier field, counted from 1. The reference 0 is null.</summary>
    private readonly List<WireValue?> _seen = [null];
    private int _position;

    private WireReader(byte[] bytes) => _bytes = bytes;

    /// <exception cref="InvalidDataException">The bytes are not in this format.</exception>
    public static WireValue Read(byte[] bytes)
    {
        var reader = new WireReader(bytes);
        return reader.ReadValue((WireType)reader.Take(1)[0], depth: 0) ?? throw Malformed();
    }

    private static InvalidDataException Malformed() => new("The history is not in a known format.");

    private WireValue? ReadValue(WireType type, int depth)
    {
        var value = type switch
        {
            WireType.Number => new WireValue { Number = ReadSigned() },
            WireType.Fixed32 => new WireValue { Number = BinaryPrimitives.ReadInt32LittleEndian(Take(sizeof(int))) },
            WireType.Fixed64 => new WireValue { Number = BinaryPrimitives.ReadInt64LittleEndian(Take(sizeof(long))) },
            WireType.Bytes => new WireValue { Bytes = Take(ReadSize()).ToArray() },
            WireType.Reference => ReadSize() is var index && index < _seen.Count ? _seen[index] : throw Malformed(),
            WireType.Object when depth < DepthMax => new WireValue(),
            _ => throw Malformed(),
        };
        _seen.Add(value);
        if (type == WireType.Object)
        {
            ReadFields(value!, depth + 1);
        }

        return value;
    }

    private void ReadFields(WireValue parent, int depth)
    {
        var id = 0;
        while (Take(1)[0] is var tag and not (byte)WireType.End)
        {
            if (tag != (byte)WireType.EndOfBase)
            {
                var step = tag & WireWriter.LongStep;
                id += step == WireWriter.LongStep ? ReadSize() : step;
                parent.Fields.Add((id, ReadValue((WireType)(tag - step), depth)));
            }
        }
    }

    private long ReadSigned()
    {
        var zigzag = ReadUnsigned();
        return (long)(zigzag >> 1) ^ -(long)(zigzag & 1);
    }

    private int ReadSize() => ReadUnsigned() is <= int.MaxValue and var size ? (int)size : throw Malformed();

    private ulong ReadUnsigned()
    {
        Span<byte> whole = stackalloc byte[16];
        whole.Clear();
        _bytes.AsSpan(_position, Math.Min(sizeof(ushort), _bytes.Length - _position)).CopyTo(whole);
        var byteCount = BitOperations.TrailingZeroCount(BinaryPrimitives.ReadUInt16LittleEndian(whole) | 0x200) + 1;
        whole.Clear();
        Take(byteCount).CopyTo(whole);
        return (ulong)(BinaryPrimitives.ReadUInt128LittleEndian(whole) >> byteCount);
    }

    private ReadOnlySpan<byte> Take(int count)
    {
        var taken = count <= _bytes.Length - _position ? _bytes.AsSpan(_position, count) : throw Malformed();
        _position += count;
        return taken;
    }
}
