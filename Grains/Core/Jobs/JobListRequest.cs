using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>Asks a vnode for a page of a collection's jobs, in the order of their ids.</summary>
public sealed record JobListRequest
{
    /// <summary>The limit of <see cref="RowsMax"/>, because a read occupies the node's thread.</summary>
    public const int RowsMaxMax = 1_024;

    public const byte FormatVersion = 1;

    private const byte BackupFlag = 1;
    private const byte SchedulesFlag = 2;

    /// <summary>The database's name. In a backup, empty means all.</summary>
    public required string Database { get; init; }

    /// <summary>The collection's name. In a backup and in a list of schedules, empty means all.</summary>
    public required string Collection { get; init; }

    /// <summary>Whether each job comes as its <see cref="JobView.Row"/>, without most other fields.</summary>
    public bool IsBackup { get; init; }

    /// <summary>Whether the list has schedules instead of jobs. It needs <see cref="FeatureLevel.Schedules"/>.
    /// </summary>
    public bool IsOfSchedules { get; init; }

    /// <summary>The page begins after this job; empty for the first page.</summary>
    public JobKey After { get; init; }

    /// <summary>Only jobs in this state; null for any.</summary>
    public JobState? State { get; init; }

    /// <summary>Only jobs of this route; empty for any.</summary>
    public RouteKey Route { get; init; }

    /// <summary>Only jobs that trigger at this time or later.</summary>
    public UnixMs From { get; init; } = new(long.MinValue);

    /// <summary>Only jobs that trigger before this time.</summary>
    public UnixMs ToExclusive { get; init; } = new(long.MaxValue);

    /// <summary>The most rows to look at: 1 to <see cref="RowsMaxMax"/>.</summary>
    public int RowsMax { get; init; } = 256;

    /// <summary>The most jobs to return, at least 1.</summary>
    public int JobsMax { get; init; } = 256;

    /// <summary>The page ends with the job at which its metas and rows reach this size.</summary>
    public int BytesMax { get; init; } = 1024 * 1024;

    public bool Wants(JobView job)
    {
        var isState = State is null || job.State == State;
        var isRoute = Route.IsEmpty || job.Content.Route == Route;
        return isState && isRoute && job.TriggerTime >= From && job.TriggerTime < ToExclusive;
    }

    /// <summary>Writes the binary form; see docs/formats/job-list.md.</summary>
    public void Write(ByteWriter writer)
    {
        writer.U8(FormatVersion);
        writer.Bytes(System.Text.Encoding.UTF8.GetBytes(Database));
        writer.Bytes(System.Text.Encoding.UTF8.GetBytes(Collection));
        writer.Bytes(After.Bytes);
        writer.U8((byte)(State ?? 0));
        writer.Bytes(Route.Bytes);
        writer.VarI64(From.Value);
        writer.VarI64(ToExclusive.Value);
        writer.VarInt(RowsMax);
        writer.VarInt(JobsMax);
        writer.VarInt(BytesMax);
        writer.U8((byte)((IsBackup ? BackupFlag : 0) | (IsOfSchedules ? SchedulesFlag : 0)));
    }

    /// <summary>Reads the binary form.</summary>
    /// <returns>None, UnsupportedFormat or MalformedFormat.</returns>
    public static ErrorCode TryRead(ReadOnlySpan<byte> bytes, out JobListRequest? request)
    {
        request = null;
        var reader = new ByteReader(bytes);
        if (reader.U8() != FormatVersion)
        {
            return reader.Failed ? ErrorCode.MalformedFormat : ErrorCode.UnsupportedFormat;
        }

        var read = new JobListRequest
        {
            Database = Name(ref reader),
            Collection = Name(ref reader),
            After = reader.Key(mayBeEmpty: true),
            State = StateOf(reader.Closed(0, (byte)JobState.Expired)),
            Route = reader.Route(mayBeEmpty: true),
            From = reader.Time(),
            ToExclusive = reader.Time(),
            RowsMax = reader.VarInt(RowsMaxMax),
            JobsMax = reader.VarInt(),
            BytesMax = reader.VarInt(),
        };
        var flags = reader.Closed(0, BackupFlag | SchedulesFlag);
        read = read with { IsBackup = (flags & BackupFlag) != 0, IsOfSchedules = (flags & SchedulesFlag) != 0 };
        var isNamed = read.Collection.Length > 0
            ? read.Database.Length > 0
            : read.IsBackup || (read.IsOfSchedules && read.Database.Length > 0);
        if (!reader.AtEnd || !isNamed || read.RowsMax == 0 || read.JobsMax == 0)
        {
            return ErrorCode.MalformedFormat;
        }

        request = read;
        return ErrorCode.None;
    }

    private static JobState? StateOf(byte value) => value == 0 ? null : (JobState)value;

    private static string Name(ref ByteReader reader) =>
        System.Text.Encoding.UTF8.GetString(reader.Bytes(JobKey.PartBytesMax));
}
