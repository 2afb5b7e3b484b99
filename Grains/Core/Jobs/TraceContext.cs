using System.Buffers;
using System.Buffers.Binary;
using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>The position of a job's create in a distributed trace. Source: W3C Trace Context, level 1.</summary>
/// <param name="TraceId">The trace; 0 if there is none.</param>
/// <param name="ParentId">The caller's span; not 0 in a trace.</param>
/// <param name="Flags">Bit 0: the caller records the trace.</param>
public readonly record struct TraceContext(UInt128 TraceId, ulong ParentId, byte Flags)
{
    /// <summary>The length of a <c>traceparent</c> of version 00, in characters.</summary>
    public const int TextLength = 55;
    private const int ParentAt = 36;
    private const int FlagsAt = 53;
    private const int TraceAt = 3;
    private const string Forbidden = "ff";
    private static readonly SearchValues<char> HexDigits = SearchValues.Create("0123456789abcdef");

    public bool IsNone => TraceId == 0;

    /// <summary>Parses a <c>traceparent</c>. As the standard requires, it reads the known part of a newer version, and
    /// an invalid value counts as none.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out TraceContext context)
    {
        context = default;
        if (text.Length < TextLength || text[2] != '-' || text[ParentAt - 1] != '-' || text[FlagsAt - 1] != '-')
        {
            return false;
        }

        var isKnown = text[..2] is "00";
        var isLonger = text.Length > TextLength;
        if (isKnown ? isLonger : text[..2] is Forbidden || (isLonger && text[TextLength] != '-'))
        {
            return false;
        }

        if (!TryHex(text[..2], out UInt128 _)
            || !TryHex(text[TraceAt..(ParentAt - 1)], out var trace)
            || !TryHex(text[ParentAt..(FlagsAt - 1)], out var parent)
            || !TryHex(text[FlagsAt..TextLength], out var flags)
            || trace == 0 || parent == 0)
        {
            return false;
        }

        // Unknown flags must not be passed on.
        context = new TraceContext(trace, (ulong)parent, (byte)((byte)flags & 1));
        return true;
    }

    /// <summary>Returns the header's value; empty without a trace.</summary>
    public override string ToString()
    {
        if (IsNone)
        {
            return "";
        }

        Span<byte> bytes = stackalloc byte[16 + 8 + 1];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, TraceId);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[16..], ParentId);
        bytes[^1] = Flags;
        return $"00-{Hex(bytes[..16])}-{Hex(bytes[16..24])}-{Hex(bytes[24..])}";
    }

    internal void Write(ByteWriter writer)
    {
        writer.U128(TraceId);
        writer.U64(ParentId);
        writer.U8(Flags);
    }

    internal static TraceContext Read(ref ByteReader reader)
    {
        var trace = new TraceContext(reader.U128(), reader.U64(), reader.U8());
        if (trace.IsNone)
        {
            reader.Fail();
        }

        return trace;
    }

    private static string Hex(ReadOnlySpan<byte> bytes) => Convert.ToHexStringLower(bytes);

    /// <summary>The standard allows only digits and lower-case letters.</summary>
    private static bool TryHex(ReadOnlySpan<char> text, out UInt128 value)
    {
        Span<byte> bytes = stackalloc byte[16];
        bytes.Clear();
        var isHex = !text.ContainsAnyExcept(HexDigits)
            && Convert.FromHexString(text, bytes[^(text.Length / 2)..], out _, out _) == OperationStatus.Done;
        value = BinaryPrimitives.ReadUInt128BigEndian(bytes);
        return isHex;
    }
}
