using System.Buffers.Binary;
using System.Runtime.CompilerServices;

namespace TimeMachine.Core.Encoding;

/// <summary>Writes binary data into a reusable buffer that grows as needed. Numbers are little endian.</summary>
public sealed class ByteWriter
{
    private byte[] _buffer;

    /// <summary>Creates an empty writer with an initial capacity. The buffer doubles when it is full.</summary>
    public ByteWriter(int capacityBytes = 256) => _buffer = new byte[capacityBytes];

    public int Length { get; private set; }

    /// <summary>The bytes written so far; valid until the next write or <see cref="Clear"/>.</summary>
    public ReadOnlySpan<byte> Written => _buffer.AsSpan(0, Length);

    /// <summary>The bytes written so far; valid until the next write or <see cref="Clear"/>.</summary>
    public ReadOnlyMemory<byte> WrittenMemory => _buffer.AsMemory(0, Length);

    /// <summary>Discards the content and keeps the buffer.</summary>
    public void Clear() => Length = 0;

    /// <summary>Discards the content, and a large buffer too. It is for writers of which each replica has one.
    /// </summary>
    public void ClearAndShrink()
    {
        const int KeptBytesMax = 16 * 1024;
        Length = 0;
        if (_buffer.Length > KeptBytesMax)
        {
            _buffer = new byte[KeptBytesMax / 4];
        }
    }

    /// <summary>Discards the bytes after the first <paramref name="length"/>.</summary>
    public void Truncate(int length)
    {
        Invariant.Require((uint)length <= (uint)Length);
        Length = length;
    }

    /// <summary>Appends <paramref name="count"/> uninitialized bytes and returns them for the caller to fill.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public Span<byte> Reserve(int count)
    {
        if (_buffer.Length - Length < count)
        {
            Grow(count);
        }

        var span = _buffer.AsSpan(Length, count);
        Length += count;
        return span;
    }

    /// <summary>Returns a range of the written bytes, so that the caller can overwrite it.</summary>
    public Span<byte> PatchAt(int start, int count) => _buffer.AsSpan(0, Length).Slice(start, count);

    public void U8(byte value) => Reserve(1)[0] = value;

    /// <summary>Writes 0 or 1.</summary>
    public void Bool(bool value) => U8(value ? (byte)1 : (byte)0);

    public void U16(ushort value) => BinaryPrimitives.WriteUInt16LittleEndian(Reserve(2), value);

    public void U32(uint value) => BinaryPrimitives.WriteUInt32LittleEndian(Reserve(4), value);

    public void U64(ulong value) => BinaryPrimitives.WriteUInt64LittleEndian(Reserve(8), value);

    public void I64(long value) => BinaryPrimitives.WriteInt64LittleEndian(Reserve(8), value);

    public void U128(UInt128 value) => BinaryPrimitives.WriteUInt128LittleEndian(Reserve(16), value);

    /// <summary>Writes an unsigned number in 1 to 10 bytes (LEB128).</summary>
    public void VarU64(ulong value)
    {
        var count = (int)((uint)System.Numerics.BitOperations.Log2(value) / 7) + 1;
        if (count <= sizeof(ulong) && _buffer.Length - Length >= sizeof(ulong))
        {
            BinaryPrimitives.WriteUInt64LittleEndian(_buffer.AsSpan(Length), VarIntWord.Encode(value, count));
            Length += count;
            return;
        }

        var bytes = Reserve(count);
        for (var index = 0; index < bytes.Length - 1; index++, value >>= 7)
        {
            bytes[index] = (byte)(value | 0x80);
        }

        bytes[^1] = (byte)value;
    }

    /// <summary>Writes a non-negative number in 1 to 5 bytes (LEB128).</summary>
    /// <exception cref="InvariantViolationException">The value is negative.</exception>
    public void VarInt(int value)
    {
        Invariant.Require(value >= 0);
        if (value < 0x80)
        {
            U8((byte)value);
        }
        else
        {
            VarU64((ulong)value);
        }
    }

    /// <summary>Writes a signed number in 1 to 10 bytes (zig-zag). Values near zero are short.</summary>
    public void VarI64(long value) => VarU64((ulong)((value << 1) ^ (value >> 63)));

    /// <summary>Writes bytes as they are, without their length.</summary>
    public void Raw(ReadOnlySpan<byte> bytes) => bytes.CopyTo(Reserve(bytes.Length));

    /// <summary>Writes a length and the bytes.</summary>
    public void Bytes(ReadOnlySpan<byte> bytes)
    {
        VarInt(bytes.Length);
        Raw(bytes);
    }

    private void Grow(int count)
    {
        var size = Math.Max(_buffer.Length * 2L, (long)Length + count);
        Array.Resize(ref _buffer, checked((int)Math.Min(size, Array.MaxLength)));
    }
}
