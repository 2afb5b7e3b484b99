using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>The payload of one log entry: 1 to 65,536 commands in at most 64 KiB, or one larger command.</summary>
/// <remarks>The version selects the rules by which the commands are applied. An entry must have the same effect on
/// every replica and in every replay, so the rules of a released version never change.</remarks>
public sealed class CommandBatch
{
    /// <summary>The version below <see cref="FeatureLevel.BatchRules"/>.</summary>
    public const byte FirstVersion = 1;

    /// <summary>The version below <see cref="FeatureLevel.LaneOrder"/>.</summary>
    public const byte SecondVersion = 2;

    /// <summary>The version below <see cref="FeatureLevel.ConfinedTimes"/>.</summary>
    public const byte ThirdVersion = 3;

    /// <summary>The newest version.</summary>
    public const byte Version = 4;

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

    /// <summary>The cluster's feature level, which no command may exceed. It also decides the version.</summary>
    public FeatureLevel Level { get; set; }

    public int Count { get; private set; }

    /// <summary>The encoded batch; valid until the next change.</summary>
    public ReadOnlySpan<byte> Payload
    {
        get
        {
            _writer.PatchAt(0, 1)[0] = VersionAt(Level);
            System.Buffers.Binary.BinaryPrimitives.WriteUInt32LittleEndian(_writer.PatchAt(1, 4), (uint)Count);
            return _writer.Written;
        }
    }

    /// <summary>Adds a command; returns false if the batch is full.</summary>
    /// <exception cref="InvariantViolationException">The command needs a higher level.</exception>
    public bool TryAdd(JobCommand command)
    {
        Invariant.Require(command.LevelNeeded <= Level);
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
        _writer.U8(FirstVersion);
        _writer.U32(0);
        Count = 0;
    }

    /// <summary>Returns the version that a cluster at a level writes.</summary>
    public static byte VersionAt(FeatureLevel level) => level switch
    {
        _ when level >= FeatureLevel.ConfinedTimes => Version,
        _ when level >= FeatureLevel.LaneOrder => ThirdVersion,
        _ when level >= FeatureLevel.BatchRules => SecondVersion,
        _ => FirstVersion,
    };

    /// <summary>Returns the lowest level whose rules apply to a valid payload.</summary>
    public static FeatureLevel RulesOf(ReadOnlySpan<byte> payload) => payload[0] switch
    {
        FirstVersion => FeatureLevel.First,
        SecondVersion => FeatureLevel.BatchRules,
        ThirdVersion => FeatureLevel.LaneOrder,
        _ => FeatureLevel.ConfinedTimes,
    };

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
        if (reader.U8() is < FirstVersion or > Version)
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
