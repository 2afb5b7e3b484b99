using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>Reads and writes the fields that the formats of jobs, commands and answers share.</summary>
internal static class JobFields
{
    private const int AttemptsMax = 1_024;
    private const int MessageFlag = 0x80;
    private const int TraceFlag = 0x40;
    private const int DetailsFlag = 0x20;

    public static JobKey Key(this ref ByteReader reader, bool mayBeEmpty = false)
    {
        var bytes = reader.Bytes(JobKey.BytesMax);
        if (!JobKey.TryDecode(bytes, out var key) && !(mayBeEmpty && bytes.IsEmpty))
        {
            reader.Fail();
        }

        return key;
    }

    public static RouteKey Route(this ref ByteReader reader, bool mayBeEmpty = false)
    {
        var bytes = reader.Bytes(RouteKey.BytesMax);
        if (!RouteKey.TryDecode(bytes, out var key) && !(mayBeEmpty && bytes.IsEmpty))
        {
            reader.Fail();
        }

        return key;
    }

    /// <summary>Reads the name of a database, collection, job or route.</summary>
    public static string Name(this ref ByteReader reader, bool mayBeEmpty = false)
    {
        var bytes = reader.Bytes(JobKey.PartBytesMax);
        if ((bytes.IsEmpty && !mayBeEmpty) || bytes.Contains((byte)0) || !System.Text.Unicode.Utf8.IsValid(bytes))
        {
            reader.Fail();
        }

        return System.Text.Encoding.UTF8.GetString(bytes);
    }

    public static void Name(this ByteWriter writer, string name) =>
        writer.Bytes(System.Text.Encoding.UTF8.GetBytes(name));

    public static IReadOnlyList<long> Counts(this ref ByteReader reader, int countMax)
    {
        var counts = new List<long>();
        for (var count = reader.VarInt(countMax); count > 0 && !reader.Failed; count--)
        {
            counts.Add(reader.VarI64());
        }

        return counts;
    }

    public static void Counts(this ByteWriter writer, IReadOnlyList<long> counts)
    {
        writer.VarInt(counts.Count);
        foreach (var count in counts)
        {
            writer.VarI64(count);
        }
    }

    public static UnixMs Time(this ref ByteReader reader) => new(reader.VarI64());

    public static JobState State(this ref ByteReader reader) =>
        (JobState)reader.Closed((byte)JobState.Scheduled, (byte)JobState.Expired);

    public static CommandNumber Number(this ref ByteReader reader) => new(reader.VarI64());

    public static CommandNumber? OptionalNumber(this ref ByteReader reader) => reader.Bool() ? reader.Number() : null;

    /// <summary>Reads a byte, and fails if it is outside the range.</summary>
    public static byte Closed(this ref ByteReader reader, byte first, byte last)
    {
        var value = reader.U8();
        if (value < first || value > last)
        {
            reader.Fail();
        }

        return value;
    }

    /// <summary>Reads a length and that many bytes, as a slice of the memory that the reader reads.</summary>
    public static ReadOnlyMemory<byte> Slice(this ref ByteReader reader, ReadOnlyMemory<byte> whole, int bytesMax)
    {
        var length = reader.Bytes(bytesMax).Length;
        return whole.Slice(reader.Position - length, length);
    }

    public static IReadOnlyList<AttemptRecord> Attempts(this ref ByteReader reader)
    {
        List<AttemptRecord>? attempts = null;
        for (var count = reader.VarInt(AttemptsMax); count > 0 && !reader.Failed; count--)
        {
            (attempts ??= []).Add(reader.Attempt());
        }

        return attempts ?? (IReadOnlyList<AttemptRecord>)[];
    }

    /// <summary>Reads the message of a failure; null if it is empty.</summary>
    public static string? Message(this ref ByteReader reader) => reader.Text(AttemptRecord.MessageBytesMax);

    public static void Message(this ByteWriter writer, string? message) =>
        writer.Text(message, AttemptRecord.MessageBytesMax);

    /// <summary>Reads a job's progress; null if it is empty.</summary>
    public static string? Progress(this ref ByteReader reader) => reader.Text(JobContent.ProgressBytesMax);

    public static void Progress(this ByteWriter writer, string? progress) =>
        writer.Text(progress, JobContent.ProgressBytesMax);

    /// <summary>Reads a text; null if it is empty.</summary>
    public static string? Text(this ref ByteReader reader, int bytesMax)
    {
        var bytes = reader.Bytes(bytesMax);
        if (!System.Text.Unicode.Utf8.IsValid(bytes))
        {
            reader.Fail();
        }

        return bytes.IsEmpty ? null : System.Text.Encoding.UTF8.GetString(bytes);
    }

    /// <summary>Writes a text of a few KiB at most. A longer one is cut after its last whole character.</summary>
    public static void Text(this ByteWriter writer, string? text, int bytesMax)
    {
        Span<byte> bytes = stackalloc byte[string.IsNullOrEmpty(text) ? 0 : bytesMax];
        System.Text.Unicode.Utf8.FromUtf16(text, bytes, out _, out var length);
        writer.Bytes(bytes[..length]);
    }

    public static void Optional(this ByteWriter writer, CommandNumber? number)
    {
        writer.Bool(number is not null);
        if (number is { } value)
        {
            writer.VarI64(value.Value);
        }
    }

    public static void Attempts(this ByteWriter writer, IReadOnlyList<AttemptRecord> attempts)
    {
        writer.VarInt(attempts.Count);
        for (var i = 0; i < attempts.Count; i++)
        {
            var attempt = attempts[i];
            writer.VarInt(attempt.Number);
            writer.VarI64(attempt.At.Value);
            writer.U16(attempt.HttpStatus);
            var flags = (attempt.Message is null ? 0 : MessageFlag) | (attempt.TraceId == 0 ? 0 : TraceFlag);
            flags |= attempt.Details is null ? 0 : DetailsFlag;
            writer.U8((byte)((byte)attempt.Error | flags));
            writer.VarInt(attempt.DurationMs);
            if (attempt.Message is not null)
            {
                writer.Message(attempt.Message);
            }

            if (attempt.TraceId != 0)
            {
                writer.U128(attempt.TraceId);
            }

            if (attempt.Details is not null)
            {
                AttemptDetails.Write(writer, attempt.Details);
            }
        }
    }

    private static AttemptRecord Attempt(this ref ByteReader reader)
    {
        var (number, at, status, flags) = (reader.VarInt(), reader.Time(), reader.U16(), reader.U8());
        var error = (AttemptError)(flags & ~(MessageFlag | TraceFlag | DetailsFlag));
        var (hasMessage, hasTrace) = ((flags & MessageFlag) != 0, (flags & TraceFlag) != 0);
        var hasDetails = (flags & DetailsFlag) != 0;
        var attempt = new AttemptRecord(number, at, status, error, reader.VarInt())
        {
            Message = hasMessage ? reader.Message() : null,
            TraceId = hasTrace ? reader.U128() : 0,
            Details = hasDetails ? AttemptDetails.Read(ref reader) : null,
        };
        var lacksField = (hasMessage && attempt.Message is null) || (hasTrace && attempt.TraceId == 0)
            || (hasDetails && attempt.Details is null);
        if (error > AttemptErrorText.Last || lacksField)
        {
            reader.Fail();
        }

        return attempt;
    }
}
