using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>One vnode's part of a list, in the order of ids. The next page begins after <c>Next</c>, which is empty at
/// the end.</summary>
public sealed record JobListPage(IReadOnlyList<JobView> Jobs, JobKey Next)
{
    public const byte FormatVersion = 1;

    /// <summary>Writes the binary form; see docs/formats/job-list.md.</summary>
    public void Write(ByteWriter writer)
    {
        writer.U8(FormatVersion);
        writer.Bytes(Next.Bytes);
        writer.VarInt(Jobs.Count);
        foreach (var job in Jobs)
        {
            job.Write(writer);
        }
    }

    /// <summary>Reads the binary form. Metas are slices of <paramref name="bytes"/>.</summary>
    /// <returns>None, UnsupportedFormat or MalformedFormat.</returns>
    public static ErrorCode TryRead(ReadOnlyMemory<byte> bytes, out JobListPage? page)
    {
        page = null;
        var reader = new ByteReader(bytes.Span);
        if (reader.U8() != FormatVersion)
        {
            return reader.Failed ? ErrorCode.MalformedFormat : ErrorCode.UnsupportedFormat;
        }

        var next = reader.Key(mayBeEmpty: true);
        var jobs = new List<JobView>();
        for (var count = reader.VarInt(JobListRequest.RowsMaxMax); count > 0 && !reader.Failed; count--)
        {
            jobs.Add(JobView.Read(bytes, ref reader));
        }

        if (!reader.AtEnd)
        {
            return ErrorCode.MalformedFormat;
        }

        page = new JobListPage(jobs, next);
        return ErrorCode.None;
    }
}
