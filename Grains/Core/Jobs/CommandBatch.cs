using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>The payload of one log entry: 1 to 65,536 commands in at most 64 KiB, or one larger command.</summary>
/// <remarks>Its first byte is a version, which selects the <see cref="ReplayRules"/>.</remarks>
public sealed class CommandBatch
{
    /// <summary>The most bytes of a batch with more than one command.</summary>
    public const int BytesMax = 64 * 1024;

    private const int HeaderBytes = 5;

    /// <summary>The shortest command has a kind, flags, a time and two numbers.</summary>
    private const int CommandBytesMin = 5;
    private readonly ByteWriter _writer = new(1024);
    private readonly int _bytesMax;

    /// <summary>Makes an empty batch.</summary>
    /// <param name="entryBytesMax">The largest payload that the log accepts. If it is less than
    /// <see cref="BytesMax"/>, the batch is full at this size.</param>
    public CommandBatch(int entryBytesMax = BytesMax)
    {
        _bytesMax = Math.Min(entryBytesMax, BytesMax);
        Clear();
    }

    public int Count { get; private set; }

    /// <summary>The encoded batch; valid until the next change.</summary>
    public ReadOnlySpan<byte> Payload
    {
        get
        {
            System.Buffers.Binary.BinaryPrimitives.WriteUInt32LittleEndian(_writer.PatchAt(1, 4), (uint)Count);
            return _writer.Written;
        }
    }

    /// <summary>Adds a command; returns false if the batch is full.</summary>
    public bool TryAdd(JobCommand command)
    {
        var before = _writer.Length;
        command.Write(_writer);
        if (Count > 0 && (_writer.Length > _bytesMax || Count == CommandNumber.PositionsMax))
        {
            _writer.Truncate(before);
            return false;
        }

        Count++;
        return true;
    }

    public void Clear()
    {
        _writer.ClearAndShrink();
        _writer.U8(ReplayRules.Current.Version);
        _writer.U32(0);
        Count = 0;
    }

    /// <summary>Returns the rules that apply to a valid payload.</summary>
    public static ReplayRules RulesOf(ReadOnlySpan<byte> payload) => new(payload[0]);

    /// <summary>Like the other overload, but copies the payload first.</summary>
    public static ErrorCode TryDecode(ReadOnlySpan<byte> payload, out IReadOnlyList<JobCommand> commands) =>
        TryDecode((ReadOnlyMemory<byte>)payload.ToArray(), out commands);

    /// <summary>Decodes a batch. Metas are slices of the payload.</summary>
    /// <returns>None, UnsupportedFormat or MalformedFormat.</returns>
    public static ErrorCode TryDecode(ReadOnlyMemory<byte> payload, out IReadOnlyList<JobCommand> commands)
    {
        commands = [];
        if (payload.Length < HeaderBytes)
        {
            return ErrorCode.MalformedFormat;
        }

        var reader = new ByteReader(payload.Span);
        var version = reader.U8();
        if (version < ReplayRules.First.Version || version > ReplayRules.Current.Version)
        {
            return ErrorCode.UnsupportedFormat;
        }

        var count = reader.U32();
        if (count is 0 or > CommandNumber.PositionsMax)
        {
            return ErrorCode.MalformedFormat;
        }

        var decoded = new List<JobCommand>((int)Math.Min(count, (uint)payload.Length / CommandBytesMin));
        for (var i = 0; i < count; i++)
        {
            if (JobCommand.Read(payload, ref reader) is not { } command)
            {
                return ErrorCode.MalformedFormat;
            }

            decoded.Add(command);
        }

        commands = reader.AtEnd ? decoded : [];
        return reader.AtEnd ? ErrorCode.None : ErrorCode.MalformedFormat;
    }
}
