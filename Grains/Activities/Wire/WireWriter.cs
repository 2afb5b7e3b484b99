using System.Buffers;
using System.Buffers.Binary;
using System.Numerics;
using System.Text;

namespace TimeMachine.Grains.Activities;

/// <summary>Writes the format that <see cref="WireReader"/> and Orleans read. The fields of an object must come in the
/// order of their numbers. A null is left out.</summary>
internal sealed class WireWriter
{
    /// <summary>The lowest bits of a field's first byte hold the difference from the previous field's number. This
    /// value means that the difference follows separately.</summary>
    public const int LongStep = 7;

    private readonly ArrayBufferWriter<byte> _bytes = new();
    private int _lastId;

    public static byte[] Encode<T>(T value, Action<WireWriter, T> write)
    {
        var writer = new WireWriter();
        writer.Object(0, value, write);
        return writer._bytes.WrittenSpan.ToArray();
    }

    /// <summary>Begins the fields of a C# record.</summary>
    public void BeginRecord() => _bytes.Write([(byte)WireType.EndOfBase]);

    public void Number(int id, long? number)
    {
        if (number is { } value)
        {
            Begin(id, WireType.Number);
            WriteUnsigned((ulong)((value << 1) ^ (value >> 63)));
        }
    }

    public void Text(int id, string? text)
    {
        if (text is not null)
        {
            Bytes(id, Encoding.UTF8.GetBytes(text));
        }
    }

    public void Bytes(int id, byte[] bytes)
    {
        Begin(id, WireType.Bytes);
        WriteUnsigned((ulong)bytes.Length);
        _bytes.Write(bytes);
    }

    public void Object<T>(int id, T? value, Action<WireWriter, T> write)
    {
        if (value is not null)
        {
            Begin(id, WireType.Object);
            _lastId = 0;
            write(this, value);
            _bytes.Write([(byte)WireType.End]);
            _lastId = id;
        }
    }

    public void Objects<T>(int id, IReadOnlyList<T>? items, Action<WireWriter, T> write) =>
        List(id, items, (itemId, item) => Object(itemId, item, write));

    public void List<T>(int id, IReadOnlyList<T>? items, Action<int, T> writeItem) => Object(id, items, (_, all) =>
    {
        if (all.Count > 0)
        {
            Begin(0, WireType.Number);
            WriteUnsigned((ulong)all.Count);
        }

        foreach (var item in all)
        {
            writeItem(WireValue.ItemField, item);
        }
    });

    private void Begin(int id, WireType type)
    {
        var step = id - _lastId;
        _lastId = id;
        _bytes.Write([(byte)((int)type | Math.Min(step, LongStep))]);
        if (step >= LongStep)
        {
            WriteUnsigned((ulong)step);
        }
    }

    private void WriteUnsigned(ulong value)
    {
        var byteCount = (BitOperations.Log2(value) / 7) + 1;
        var marked = (((UInt128)value << 1) | 1) << (byteCount - 1);
        BinaryPrimitives.WriteUInt128LittleEndian(_bytes.GetSpan(16), marked);
        _bytes.Advance(byteCount);
    }
}
