using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>The position of an unfinished job's row: in the due index, or in the backlog of a route. Jobs that are due
/// together are stored together, so triggering reads them in one scan.</summary>
internal readonly record struct JobPlace(UnixMs Due, RouteKey Backlog)
{
    /// <summary>Takes the place of the state, and so marks a pointer to a row.</summary>
    private const byte Elsewhere = 0;

    public static JobPlace Of(JobRow row) => new(row.Due, row.InBacklog ? row.Route : default);

    /// <summary>Returns the row's key, which is valid until the writer's next change.</summary>
    public ReadOnlySpan<byte> WriteKey(ByteWriter writer, JobKey job)
    {
        writer.Clear();
        if (Backlog.IsEmpty)
        {
            writer.U8(RowSpace.Due);
        }
        else
        {
            RowKeys.WriteBacklogPrefix(writer, Backlog);
        }

        RowKeys.WriteOrdered(writer, Due);
        writer.Raw(job.Bytes);
        return writer.Written;
    }

    /// <summary>Writes the pointer that is stored under the job's id.</summary>
    public void Write(ByteWriter writer)
    {
        writer.U8(JobRow.FormatVersion);
        writer.U8(Elsewhere);
        WriteFields(writer);
    }

    /// <summary>Reads the value under a job's id; returns false if it is no pointer.</summary>
    public static bool TryRead(ReadOnlySpan<byte> value, out JobPlace place)
    {
        place = default;
        var reader = new ByteReader(value);
        if (reader.U8() != JobRow.FormatVersion || reader.U8() != Elsewhere)
        {
            return false;
        }

        place = ReadFields(ref reader);
        return reader.AtEnd;
    }

    public void WriteFields(ByteWriter writer)
    {
        writer.VarI64(Due.Value);
        writer.Bool(!Backlog.IsEmpty);
        if (!Backlog.IsEmpty)
        {
            writer.Bytes(Backlog.Bytes);
        }
    }

    public static JobPlace ReadFields(ref ByteReader reader)
    {
        var due = new UnixMs(reader.VarI64());
        return new JobPlace(due, reader.Bool() ? reader.Route() : default);
    }
}
