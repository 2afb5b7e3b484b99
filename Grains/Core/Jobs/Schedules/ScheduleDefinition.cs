using TimeMachine.Core.Encoding;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Jobs.Schedules;

/// <summary>Which of the times that passed during a pause or an outage get a job. Numbers are stable.</summary>
public enum MissedPolicy : byte
{
    Latest = 0,

    /// <summary>All times within <see cref="ScheduleDefinition.MissedWindowMs"/>.</summary>
    All = 1,

    None = 2,
}

/// <summary>What happens to a time while an earlier occurrence is unfinished. Numbers are stable.</summary>
public enum OverlapPolicy : byte
{
    Allow = 0,

    Skip = 1,

    /// <summary>Its job is created when the earlier one has finished.</summary>
    Wait = 2,
}

/// <summary>The data that a client gives a schedule.</summary>
/// <remarks>Format: docs/formats/schedule.md.</remarks>
public sealed record ScheduleDefinition
{
    public const int KeepLastMax = 1_000;

    private const int WithRouteFlag = 0x80;
    private const int AlertFlag = 0x40;
    private const int RecoveryFlag = 0x20;
    private const int ReplaceFlag = 0x10;

    public required Timetable Timetable { get; init; }

    /// <summary>The content of each job. Its route must not be empty.</summary>
    public required JobContent Content { get; init; }

    public MissedPolicy Missed { get; init; }

    /// <summary>How far <see cref="MissedPolicy.All"/> reaches back from the end of a pause or outage, in ms.</summary>
    public long MissedWindowMs { get; init; }

    public OverlapPolicy Overlap { get; init; }

    /// <summary>Whether the job of a new time cancels the earlier ones that wait for a retry.</summary>
    public bool ReplacesRetries { get; init; }

    /// <summary>The longest delay of the jobs after their nominal times, in ms.</summary>
    public long JitterMs { get; init; }

    /// <summary>How many finished occurrences are kept: 1 to <see cref="KeepLastMax"/>.</summary>
    public int KeepLast { get; init; } = 1;

    /// <summary>Whether the times that pass while the route is paused count as missed.</summary>
    public bool PausesWithRoute { get; init; }

    /// <summary>Null if the schedule sends no alerts.</summary>
    public AlertTerms? Alert { get; init; }

    /// <summary>The size of the parts that can be large: the timetable, the content and the alert.</summary>
    internal int Bytes
    {
        get
        {
            var writer = new ByteWriter();
            Timetable.Write(writer);
            Alert?.Write(writer);
            return writer.Length + Content.Route.Bytes.Length + Content.Meta.Length + Content.Tags.Bytes.Length;
        }
    }

    private int Flags => (PausesWithRoute ? WithRouteFlag : 0)
        | (Alert is null ? 0 : AlertFlag)
        | (Alert is { OnRecovery: true } ? RecoveryFlag : 0)
        | (ReplacesRetries ? ReplaceFlag : 0);

    /// <summary>Returns the delay of all jobs of a schedule, in ms. It differs between schedules, but not between the
    /// occurrences of one, so they keep their order and their distance.</summary>
    public long DelayMsOf(JobKey schedule) => (long)(schedule.Hash % (ulong)(JitterMs + 1));

    public bool IsSameAs(ScheduleDefinition other)
    {
        var (mine, theirs) = (new ByteWriter(), new ByteWriter());
        Write(mine);
        other.Write(theirs);
        return mine.Written.SequenceEqual(theirs.Written);
    }

    internal void Write(ByteWriter writer)
    {
        Timetable.Write(writer);
        Content.Write(writer, CommandNumber.None);
        writer.U8((byte)((byte)Missed | Flags));
        writer.VarI64(MissedWindowMs);
        writer.U8((byte)Overlap);
        writer.VarI64(JitterMs);
        writer.VarInt(KeepLast);
        Alert?.Write(writer);
    }

    /// <summary>The meta is a slice of <paramref name="bytes"/>.</summary>
    internal static ScheduleDefinition Read(ReadOnlyMemory<byte> bytes, ref ByteReader reader)
    {
        var (timetable, content) = (Timetable.Read(ref reader), JobContent.Read(bytes, ref reader, out _));
        var missed = reader.U8();
        var onRecovery = (missed & RecoveryFlag) != 0;
        var read = new ScheduleDefinition
        {
            Timetable = timetable,
            Content = content,
            Missed = (MissedPolicy)(missed & ~(WithRouteFlag | AlertFlag | RecoveryFlag | ReplaceFlag)),
            PausesWithRoute = (missed & WithRouteFlag) != 0,
            ReplacesRetries = (missed & ReplaceFlag) != 0,
            MissedWindowMs = Timetable.ReadMs(ref reader),
            Overlap = (OverlapPolicy)reader.Closed(0, (byte)OverlapPolicy.Wait),
            JitterMs = Timetable.ReadMs(ref reader),
            KeepLast = reader.VarInt(KeepLastMax),
            Alert = (missed & AlertFlag) == 0 ? null : AlertTerms.Read(ref reader, onRecovery),
        };
        if (read.Content.Route.IsEmpty || read.Content.ExpireAfterMs is < 0 or > JobRow.TimeMsMax || read.KeepLast < 1
            || read.Missed > MissedPolicy.None || (onRecovery && read.Alert is null))
        {
            reader.Fail();
        }

        return read;
    }
}
