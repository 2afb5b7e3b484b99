using TimeMachine.Core.Catalog;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Node;

/// <summary>A page of a backup. Format: docs/formats/backup.md.</summary>
public sealed record BackupPage
{
    public const byte FormatVersion = 1;

    public const int RecordsMax = 4_096;

    /// <summary>The version of a page in which a route has hours. An older node then names the right cause when it
    /// refuses the page.</summary>
    private const byte HoursVersion = 2;

    private const int ChecksumBytes = sizeof(uint);

    /// <summary>The longest job row that fits into a log entry and into a message between nodes. The API allows a meta
    /// of about a quarter of this size.</summary>
    private const int RowBytesMax = JobContent.MetaBytesMax - (16 * 1024);

    public required BackupKind Kind { get; init; }

    /// <summary>Empty unless the kind is <see cref="BackupKind.Routes"/>.</summary>
    public IReadOnlyList<Route> Routes { get; init; } = [];

    /// <summary>Empty unless the kind is <see cref="BackupKind.Databases"/>.</summary>
    public IReadOnlyList<Database> Databases { get; init; } = [];

    /// <summary>Empty unless the kind is <see cref="BackupKind.Keys"/>.</summary>
    public IReadOnlyList<ApiKey> Keys { get; init; } = [];

    /// <summary>Encoded rows. Empty unless the kind is <see cref="BackupKind.Schedules"/>.</summary>
    public IReadOnlyList<(JobKey Key, ReadOnlyMemory<byte> Row)> Schedules { get; init; } = [];

    /// <summary>The lanes whose limits an operator has set. Empty unless the kind is <see cref="BackupKind.Jobs"/>.
    /// </summary>
    public IReadOnlyList<(JobKey Key, LaneTerms Terms)> FixedLanes { get; init; } = [];

    /// <summary>Whether a job has a lane.</summary>
    public bool HasLanes => new List<StoredJob>(Jobs).Exists(
        static job => job.Row.Content.Lane.IsSet || job.Row.Successor is { Content.Lane.IsSet: true });

    /// <summary>Counts the jobs of a database, or all jobs if it is null.</summary>
    public int CountJobs(string? database)
    {
        var count = 0;
        foreach (var job in Jobs)
        {
            count += database is null || job.Key.Database == database ? 1 : 0;
        }

        return count;
    }

    internal IReadOnlyList<StoredJob> Jobs { get; init; } = [];

    /// <summary>The vnode that held the jobs; null if the backup has not recorded it.</summary>
    internal VNodeId? VNode { get; init; }

    /// <summary>Encodes a page of jobs.</summary>
    public static byte[] Encode(IReadOnlyList<BackupRow> jobs, VNodeId? vnode = null) =>
        Encode(BackupKind.Jobs, jobs, WriteJob, vnode);

    /// <summary>Like the other overload, with lanes that have fixed limits.</summary>
    public static byte[] Encode(IReadOnlyList<BackupRow> jobs, VNodeId vnode, IReadOnlyList<LaneView> fixedLanes) =>
        Encode(BackupKind.Jobs, jobs, WriteJob, vnode, fixedLanes);

    public static byte[] Encode(IReadOnlyList<ScheduleView> schedules) =>
        Encode(BackupKind.Schedules, schedules, static (writer, schedule) =>
        {
            writer.Bytes(schedule.Key.Bytes);
            writer.Bytes(schedule.EncodeRow().Span);
        });

    public static byte[] Encode(IReadOnlyList<Route> routes) => Encode(BackupKind.Routes, routes, RouteCodec.Write);

    public static byte[] Encode(IReadOnlyList<Database> databases) =>
        Encode(BackupKind.Databases, databases, DatabaseCodec.Write);

    public static byte[] Encode(IReadOnlyList<ApiKey> keys) => Encode(BackupKind.Keys, keys, ApiKeyCodec.Write);

    /// <summary>Encodes the page again without its jobs. Returns null if it has no lanes with fixed limits.</summary>
    public byte[]? EncodeOnlyLanes() => FixedLanes.Count == 0 ? null : EncodeWith([]);

    /// <summary>Returns the schedules whose route was deleted by force.</summary>
    /// <param name="creations">The <see cref="Route.Created"/> of all routes of the backup.</param>
    public List<JobKey> FindOrphanedSchedules(IReadOnlyDictionary<RouteKey, CommandNumber> creations) =>
        DecodeSchedules()
            .FindAll(saved => HasLostRoute(saved.Row.Definition.Content.Route, saved.Row.RouteRevision, creations))
            .ConvertAll(static saved => saved.Key);

    /// <summary>Encodes the page again, with a route revision of none for each job or schedule whose route was deleted
    /// by force. No route sends such a job, whatever its numbers are. Returns null if the page has none.</summary>
    /// <param name="creations">The <see cref="Route.Created"/> of all routes of the backup.</param>
    public byte[]? EncodeWithOrphans(IReadOnlyDictionary<RouteKey, CommandNumber> creations)
    {
        if (FindOrphanedSchedules(creations) is [_, ..] orphans)
        {
            return Encode(DecodeSchedules().ConvertAll(saved => orphans.Contains(saved.Key)
                ? saved with { Row = saved.Row with { RouteRevision = CommandNumber.None } }
                : saved));
        }

        var jobs = new List<StoredJob>(Jobs);
        if (!jobs.Exists(job => IsOrphan(job.Row) || (job.Row.Successor is { } next && IsOrphan(next))))
        {
            return null;
        }

        var rows = jobs.ConvertAll(job =>
        {
            var writer = new ByteWriter();
            Marked(job.Row).Write(writer);
            var state = job.IsClaimed ? JobState.Claimed : job.Row.State;
            return new BackupRow(job.Key, state, job.Row.Due, writer.Written.ToArray());
        });
        return EncodeWith(rows);

        bool IsOrphan(JobRow row) => row.IsUnfinished && row.RouteRevision != RedriveJob.AnyRevision
            && HasLostRoute(row.Route, row.RouteRevision, creations);

        JobRow Marked(JobRow row)
        {
            var marked = IsOrphan(row) ? row with { RouteRevision = CommandNumber.None } : row;
            return row.Successor is { } next ? marked.WithSuccessor(Marked(next)) : marked;
        }
    }

    /// <summary>Verifies and decodes a page.</summary>
    /// <returns><see cref="ErrorCode.None"/>, <see cref="ErrorCode.UnsupportedFormat"/>, or
    /// <see cref="ErrorCode.MalformedFormat"/> if the bytes are damaged or are not a page.</returns>
    public static ErrorCode TryRead(ReadOnlyMemory<byte> bytes, out BackupPage? page)
    {
        page = null;
        if (bytes.Length <= ChecksumBytes)
        {
            return ErrorCode.MalformedFormat;
        }

        var content = bytes[..^ChecksumBytes];
        var trailer = new ByteReader(bytes.Span[^ChecksumBytes..]);
        if (trailer.U32() != Crc32C.Of(content.Span))
        {
            return ErrorCode.MalformedFormat;
        }

        var reader = new ByteReader(content.Span);
        if (reader.U8() is not (FormatVersion or HoursVersion))
        {
            return ErrorCode.UnsupportedFormat;
        }

        var kind = (BackupKind)reader.U8();
        var read = Read(kind, reader.VarInt(RecordsMax), content, ref reader);
        if (read is { Kind: BackupKind.Jobs } && reader.Remaining > 0)
        {
            read = read with { VNode = new VNodeId(reader.VarInt(JobPlacement.VNodesMax - 1)) };
            if (reader.Remaining > 0)
            {
                read = read with { FixedLanes = ReadLanes(ref reader) };
            }
        }

        page = reader.AtEnd ? read : null;
        return page is null ? ErrorCode.MalformedFormat : ErrorCode.None;
    }

    internal List<ScheduleView> DecodeSchedules() => new List<(JobKey Key, ReadOnlyMemory<byte> Row)>(Schedules)
        .ConvertAll(static schedule => new ScheduleView(schedule.Key, ScheduleTable.Decode(schedule.Row)));

    private static bool HasLostRoute(
        RouteKey route, CommandNumber revision, IReadOnlyDictionary<RouteKey, CommandNumber> creations) =>
        !creations.TryGetValue(route, out var created) || revision < created;

    private byte[] EncodeWith(List<BackupRow> jobs)
    {
        var lanes = new List<(JobKey Key, LaneTerms Terms)>(FixedLanes)
            .ConvertAll(static lane => new LaneView(lane.Key, lane.Terms, ParkedCount: 0, HolderCount: 0));
        return Encode(Kind, jobs, WriteJob, VNode, lanes);
    }

    private static void WriteJob(ByteWriter writer, BackupRow job)
    {
        writer.Bytes(job.Key.Bytes);
        writer.Bool(job.State == JobState.Claimed);
        writer.Bytes(job.Row.Span);
    }

    private static byte[] Encode<T>(
        BackupKind kind,
        IReadOnlyList<T> records,
        Action<ByteWriter, T> write,
        VNodeId? vnode = null,
        IReadOnlyList<LaneView>? lanes = null)
    {
        Invariant.Require(records.Count <= RecordsMax);
        var writer = new ByteWriter(64 * 1024);
        var hasHours = new List<T>(records).Exists(static record => record is Route { HasHours: true });
        writer.U8(hasHours ? HoursVersion : FormatVersion);
        writer.U8((byte)kind);
        writer.VarInt(records.Count);
        foreach (var record in records)
        {
            write(writer, record);
        }

        if (vnode is { } source)
        {
            writer.VarInt(source.Value);
        }

        if (lanes is { Count: > 0 })
        {
            WriteLanes(writer, lanes);
        }

        writer.U32(Crc32C.Of(writer.Written));
        return writer.Written.ToArray();
    }

    private static void WriteLanes(ByteWriter writer, IReadOnlyList<LaneView> lanes)
    {
        Invariant.Require(lanes.Count <= RecordsMax);
        writer.VarInt(lanes.Count);
        foreach (var lane in lanes)
        {
            writer.Bytes(lane.Key.Bytes);
            lane.Terms.Write(writer);
        }
    }

    private static List<(JobKey, LaneTerms)> ReadLanes(ref ByteReader reader)
    {
        var lanes = new List<(JobKey, LaneTerms)>();
        for (var count = reader.VarInt(RecordsMax); count > 0 && !reader.Failed; count--)
        {
            var key = reader.Key();
            lanes.Add((key, LaneTerms.Read(ref reader)));
            if (!reader.Failed && key.PartBytes(2).Contains((byte)'}'))
            {
                reader.Fail();
            }
        }

        return lanes;
    }

    private static BackupPage? Read(
        BackupKind kind, int count, ReadOnlyMemory<byte> content, ref ByteReader reader)
    {
        switch (kind)
        {
            case BackupKind.Jobs:
                return new BackupPage { Kind = kind, Jobs = ReadJobs(count, content, ref reader) };
            case BackupKind.Routes:
                return new BackupPage { Kind = kind, Routes = ReadAll(count, RouteCodec.Read, ref reader) };
            case BackupKind.Databases:
                return new BackupPage { Kind = kind, Databases = ReadAll(count, DatabaseCodec.Read, ref reader) };
            case BackupKind.Keys:
                return new BackupPage { Kind = kind, Keys = ReadAll(count, ApiKeyCodec.Read, ref reader) };
            case BackupKind.Schedules:
                return new BackupPage { Kind = kind, Schedules = ReadSchedules(count, content, ref reader) };
            default:
                reader.Fail();
                return null;
        }
    }

    private static List<StoredJob> ReadJobs(int count, ReadOnlyMemory<byte> content, ref ByteReader reader)
    {
        var jobs = new List<StoredJob>();
        for (; count > 0 && !reader.Failed; count--)
        {
            var keyBytes = reader.Bytes(JobKey.BytesMax);
            var isClaimed = reader.Bool();
            var length = reader.Bytes().Length;
            var row = JobRow.Decode(content.Slice(reader.Position - length, length));
            if (reader.Failed || !JobKey.TryDecode(keyBytes, out var key)
                || row is null || !(row with { InBacklog = false }).IsPlausible || length > RowBytesMax
                || row.Route.Database != key.Database)
            {
                reader.Fail();
                break;
            }

            jobs.Add(new StoredJob(key, row, isClaimed));
        }

        return jobs;
    }

    private static List<(JobKey, ReadOnlyMemory<byte>)> ReadSchedules(
        int count, ReadOnlyMemory<byte> content, ref ByteReader reader)
    {
        var schedules = new List<(JobKey, ReadOnlyMemory<byte>)>();
        for (; count > 0 && !reader.Failed; count--)
        {
            var (key, bytes) = (reader.Key(), reader.Slice(content, RowBytesMax));
            if (reader.Failed || !OccurrenceId.IsScheduleKey(key)
                || ScheduleRow.Decode(bytes) is not { Definition: var definition, IsPlausible: true }
                || definition.Content.Route.Database != key.Database
                || (definition.Alert is { } alert && alert.Route.Database != key.Database)
                || (definition.Timetable.Cron is not "" && definition.Timetable.ParseCron() is null))
            {
                reader.Fail();
            }

            schedules.Add((key, bytes));
        }

        return schedules;
    }

    private delegate T? RecordReader<out T>(ref ByteReader reader);

    private static List<T> ReadAll<T>(int count, RecordReader<T> read, ref ByteReader reader)
        where T : class
    {
        var records = new List<T>();
        for (; count > 0 && !reader.Failed; count--)
        {
            if (read(ref reader) is { } record)
            {
                records.Add(record);
            }
        }

        return records;
    }
}
