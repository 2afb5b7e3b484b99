using System.Buffers.Binary;

namespace TimeMachine.Core.Encoding;

/// <summary>Reads untrusted binary input. A read past the end or a value out of range sets <see cref="Failed"/>, and
/// all later reads return zero. Never throws or allocates.</summary>
public ref struct ByteReader(ReadOnlySpan<byte> bytes)
{
    private readonly ReadOnlySpan<byte> _bytes = bytes;

    /// <summary>Whether a read failed. The caller must then reject the whole input.</summary>
    public bool Failed { get; private set; }

    /// <summary>The offset of the next byte.</summary>
    public int Position { get; private set; }

    /// <summary>The bytes left; 0 after a failure.</summary>
    public readonly int Remaining => Failed ? 0 : _bytes.Length - Position;

    /// <summary>Whether the whole input was read without a failure.</summary>
    public readonly bool AtEnd => !Failed && Position == _bytes.Length;

    /// <summary>Marks the input as invalid.</summary>
    public void Fail() => Failed = true;

    public byte U8()
    {
        if (Failed || (uint)Position >= (uint)_bytes.Length)
        {
            Failed = true;
            return 0;
        }

        return _bytes[Position++];
    }

    /// <summary>Reads 0 or 1; anything else fails.</summary>
    public bool Bool()
    {
        var value = U8();
        if (value > 1)
        {
            Fail();
        }

        return value == 1;
    }

    /// <summary>Reads two bytes, little endian.</summary>
    public ushort U16() => Take(2, out var span) ? BinaryPrimitives.ReadUInt16LittleEndian(span) : (ushort)0;

    /// <summary>Reads four bytes, little endian.</summary>
    public uint U32() => Take(4, out var span) ? BinaryPrimitives.ReadUInt32LittleEndian(span) : 0;

    /// <summary>Reads eight bytes, little endian.</summary>
    public ulong U64() => Take(8, out var span) ? BinaryPrimitives.ReadUInt64LittleEndian(span) : 0;

    /// <summary>Reads eight bytes, little endian, as a signed number.</summary>
    public long I64() => Take(8, out var span) ? BinaryPrimitives.ReadInt64LittleEndian(span) : 0;

    /// <summary>Reads sixteen bytes, little endian.</summary>
    public UInt128 U128() => Take(16, out var span) ? BinaryPrimitives.ReadUInt128LittleEndian(span) : 0;

    /// <summary>Reads a LEB128 number. Fails if it exceeds 64 bits or is not in its shortest encoding.</summary>
    public ulong VarU64()
    {
        if (!Failed && BinaryPrimitives.TryReadUInt64LittleEndian(_bytes[Position..], out var word)
            && VarIntWord.LengthOf(word) is <= sizeof(ulong) and var count
            && ((byte)(word >> (8 * (count - 1))) != 0 | count == 1))
        {
            Position += count;
            return VarIntWord.Decode(word, count);
        }

        return VarU64ByByte();
    }

    /// <summary>Reads a LEB128 number. Fails if it exceeds <paramref name="max"/>.</summary>
    public int VarInt(int max = int.MaxValue)
    {
        // Most counts and lengths have one byte.
        var value = Remaining > 0 && _bytes[Position] < 0x80 ? _bytes[Position++] : VarU64();
        if (value > (ulong)max)
        {
            Fail();
            return 0;
        }

        return (int)value;
    }

    /// <summary>Reads a signed number in zig-zag encoding.</summary>
    public long VarI64()
    {
        var value = VarU64();
        return (long)(value >> 1) ^ -(long)(value & 1);
    }

    /// <summary>Reads <paramref name="count"/> bytes. If fewer remain, fails and returns an empty span.</summary>
    public ReadOnlySpan<byte> Raw(int count) => Take(count, out var span) ? span : default;

    /// <summary>Reads a length of at most <paramref name="max"/> and that many bytes.</summary>
    public ReadOnlySpan<byte> Bytes(int max = int.MaxValue) => Raw(VarInt(max));

    private ulong VarU64ByByte()
    {
        const int BytesMax = 10;
        var rest = _bytes.Slice(Position, Math.Min(Remaining, BytesMax));
        ulong value = 0;
        for (var index = 0; index < rest.Length; index++)
        {
            var part = rest[index];
            value |= (ulong)(part & 0x7F) << (7 * index);
            if (part < 0x80)
            {
                var isOverflow = index == BytesMax - 1 && part > 1;
                var isPadded = index > 0 && part == 0;
                Position += index + 1;
                Failed = isOverflow || isPadded;
                return Failed ? 0 : value;
            }
        }

        Position += rest.Length;
        Fail();
        return 0;
    }

    private bool Take(int count, out ReadOnlySpan<byte> span)
    {
        if (Failed || count < 0 || count > _bytes.Length - Position)
        {
            Failed = true;
            span = default;
            return false;
        }

        span = _bytes.Slice(Position, count);
        Position += count;
        return true;
    }
}
