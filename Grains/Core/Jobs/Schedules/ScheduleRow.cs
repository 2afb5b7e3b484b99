using System.Collections.Immutable;
using System.Globalization;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Jobs.Schedules;

/// <summary>The states of a schedule. Numbers are stable and append-only.</summary>
public enum ScheduleState : byte
{
    Active = 1,

    Paused = 2,

    /// <summary>The row remains for a while, so that a delayed repeat of a request does not create it again.</summary>
    Deleted = 3,
}

/// <summary>A finished occurrence: the part of its id after the @, and how it ended.</summary>
public readonly record struct FinishedOccurrence(string Name, JobState State);

/// <summary>The newest job that the timetable created, with the previous cursor and the range that the job fills.
/// </summary>
internal sealed record NewestOccurrence(string Name, CommandNumber Version, TimetableCursor Before, FilledRange Fills);

/// <summary>A stored schedule.</summary>
/// <remarks>Format: docs/formats/schedule.md.</remarks>
public sealed record ScheduleRow
{
    public const byte FormatVersion = 1;

    /// <summary>A job is created this long before it is due, in ms, so that it is claimed on time. The lead is shorter
    /// than any interval, so at most one job of a schedule exists before it is due.</summary>
    public const int LeadMs = 250;

    /// <summary>The number of newest unfinished occurrences that count for an overlap.</summary>
    public const int OpenMax = 8;

    /// <summary>The number of newest runs of skipped times that are listed.</summary>
    public const int SkipsMax = 10;

    /// <summary>The <see cref="ZoneEdition"/> of a suspended schedule. No time-zone data has it. A vnode counts its
    /// schedules by edition, so a new leader knows whether it must look for suspended ones.</summary>
    public const ulong SuspendedEdition = ulong.MaxValue;

    /// <summary>The <see cref="FilledRanges.SkippedThrough"/> of a schedule that has come from stopped nodes. No
    /// nominal time is that early, so the value skips nothing, and only the leader's planner reads it.</summary>
    private static readonly UnixMs MovedMark = new(1);

    public ScheduleState State { get; init; }

    /// <summary>The number of the last command by which a client changed the definition or the state.</summary>
    public CommandNumber Version { get; init; }

    /// <summary>The number of the last command that made an earlier plan of the leader void.</summary>
    public CommandNumber Step { get; init; }

    public UnixMs CreatedAt { get; init; }

    public required ScheduleDefinition Definition { get; init; }

    /// <inheritdoc cref="JobRow.RouteRevision"/>
    public CommandNumber RouteRevision { get; init; }

    public TimetableCursor Cursor { get; init; }

    /// <summary>No unhandled nominal time is before this one; 0 if the timetable has ended.</summary>
    public UnixMs Next { get; init; }

    /// <summary>When the leader must plan the next step of the timetable; 0 for never.</summary>
    public UnixMs WakeAt { get; init; }

    /// <summary>Identifies the time-zone data that gave <see cref="Next"/>; 0 if it depends on none.</summary>
    public ulong ZoneEdition { get; init; }

    /// <summary>Whether the next time is due, and waits for an unfinished occurrence.</summary>
    public bool IsWaiting { get; init; }

    /// <summary>Whether the next time has come, and the schedule sleeps until its route is resumed.</summary>
    public bool IsSuspended => ZoneEdition == SuspendedEdition;

    public MissedTimes Missed { get; init; }

    /// <summary>When the schedule was restored from a backup; otherwise 0.</summary>
    public UnixMs RestoredAt { get; init; }

    /// <summary>Up to this time, the old cluster may have run the schedule, so no earlier time gets a job. It is 0
    /// after a move, whose times count as missed instead.</summary>
    internal UnixMs RunElsewhereUntil => Settled.SkippedThrough == MovedMark ? default : RestoredAt;

    /// <summary>How often the zone has changed. The same local time in another zone needs another id.</summary>
    public int ZoneChanges { get; init; }

    /// <summary>The number of jobs that the timetable has created, without runs and backfills.</summary>
    public long CreatedCount { get; init; }

    public long SkippedCount { get; init; }

    /// <summary>The number of times that got a job or were skipped.</summary>
    public long HandledCount => CreatedCount + SkippedCount;

    /// <summary>The newest skipped times, oldest first.</summary>
    public ImmutableArray<SkippedTimes> Skips { get; init; } = [];

    /// <summary>The names of the newest unfinished occurrences, oldest first.</summary>
    public ImmutableArray<string> Open { get; init; } = [];

    /// <summary>The newest finished occurrences, in the order of their nominal times.</summary>
    public ImmutableArray<FinishedOccurrence> Finished { get; init; } = [];

    /// <summary>The filled ranges without that of the newest job, which a change may still withdraw.</summary>
    public FilledRanges Settled { get; init; } = FilledRanges.Empty;

    public FilledRanges Filled => Newest is null ? Settled : Settled.With(Newest.Fills);

    /// <summary>How many more jobs the timetable may create.</summary>
    public long CountLeft =>
        Definition.Timetable.Count == 0 ? long.MaxValue : Math.Max(0, Definition.Timetable.Count - CreatedCount);

    /// <summary>It is stored only if the definition has an alert. Otherwise a read may fill in the last success.
    /// </summary>
    public SuccessWatch Watch { get; init; }

    /// <summary>When the alert is due. Null if no success is awaited, the alert has been created, or the route closes
    /// before that time.</summary>
    internal UnixMs? Deadline =>
        Watch.FollowsHours && DeadlineIfOpen > Watch.Closed.From ? null : DeadlineIfOpen;

    /// <summary>When the alert is due if the route does not close any more; null if no alert is to come.</summary>
    internal UnixMs? DeadlineIfOpen => Definition.Alert is { } alert && Watch.IsCounting
        ? Watch.AwaitedSince + alert.AfterMs + Watch.Closed.PastMs
        : null;

    /// <summary>When the leader must create the alert, or read the route's hours again; null for never.</summary>
    internal UnixMs? AlertWake => Deadline ?? (Watch.FollowsHours ? Watch.Closed.Until : null);

    /// <summary>The earlier of <see cref="WakeAt"/> and <see cref="AlertWake"/>, by which the row is indexed; 0 for
    /// never.</summary>
    internal UnixMs NextWake => AlertWake is { } wake && (WakeAt == default || wake < WakeAt) ? wake : WakeAt;

    /// <summary>The name of the newest finished job that was delivered; null if there is none.</summary>
    public string? NewestDelivered =>
        Array.FindLast([.. Finished], static (FinishedOccurrence job) => job.State == JobState.Delivered).Name;

    /// <summary>Whether the row's numbers are far from the limits of the format. A forged backup could otherwise make
    /// a later command write a row that cannot be decoded.</summary>
    internal bool IsPlausible => State != ScheduleState.Deleted && ZoneChanges < int.MaxValue / 2
        && IsSmall(Cursor.Reached.Value) && IsSmall(CreatedCount) && IsSmall(SkippedCount)
        && IsSmall(Missed.Until.Value) && Array.TrueForAll([.. Skips], static (SkippedTimes run) => IsSmall(run.Count))
        && Watch.IsPlausible && (Definition.Alert is not null || Watch == default)
        && (State == ScheduleState.Active || Watch.Awaited == default);

    internal NewestOccurrence? Newest { get; init; }

    internal RequestMemory Requests { get; init; }

    /// <summary>Returns the part of an occurrence's id that follows the @.</summary>
    public string NameOf(Occurrence occurrence) => ZoneChanges == 0 || occurrence.Kind == OccurrenceKind.Utc
        ? occurrence.Name
        : occurrence.Name + "~z" + ZoneChanges.ToString(NumberFormatInfo.InvariantInfo);

    /// <summary>Decodes a row, or returns null if it is malformed or has a newer version. The meta and the requests
    /// are slices of the value.</summary>
    public static ScheduleRow? Decode(ReadOnlyMemory<byte> value)
    {
        var reader = new ByteReader(value.Span);
        if (reader.U8() != FormatVersion)
        {
            return null;
        }

        var row = new ScheduleRow
        {
            State = (ScheduleState)reader.Closed((byte)ScheduleState.Active, (byte)ScheduleState.Deleted),
            Version = reader.Number(),
            Step = reader.Number(),
            CreatedAt = reader.NominalTime(),
            Definition = ScheduleDefinition.Read(value, ref reader),
            RouteRevision = reader.Number(),
            Cursor = TimetableCursor.Read(ref reader),
            Next = reader.NominalTime(),
            WakeAt = reader.Time(),
            ZoneEdition = reader.VarU64(),
            IsWaiting = reader.Bool(),
            Missed = MissedTimes.Read(ref reader),
            RestoredAt = reader.NominalTime(),
            ZoneChanges = reader.VarInt(),
            CreatedCount = reader.VarI64(),
            SkippedCount = reader.VarI64(),
            Skips = reader.List(SkipsMax, SkippedTimes.Read),
            Open = reader.List(OpenMax, static (ref from) => from.OccurrenceName()),
            Finished = reader.List(
                ScheduleDefinition.KeepLastMax,
                static (ref from) => new FinishedOccurrence(from.OccurrenceName(), from.State())),
            Settled = FilledRanges.Read(ref reader),
            Newest = reader.Bool()
                ? new NewestOccurrence(
                    reader.OccurrenceName(),
                    reader.Number(),
                    TimetableCursor.Read(ref reader),
                    FilledRange.Read(ref reader))
                : null,
            Requests = RequestMemory.Read(value, ref reader),
            Watch = reader.Remaining == 0 ? default : SuccessWatch.Read(ref reader),
        };
        return reader.AtEnd ? row : null;
    }

    internal void Write(ByteWriter writer)
    {
        writer.U8(FormatVersion);
        writer.U8((byte)State);
        writer.VarI64(Version.Value);
        writer.VarI64(Step.Value);
        writer.VarI64(CreatedAt.Value);
        Definition.Write(writer);
        writer.VarI64(RouteRevision.Value);
        Cursor.Write(writer);
        writer.VarI64(Next.Value);
        writer.VarI64(WakeAt.Value);
        writer.VarU64(ZoneEdition);
        writer.Bool(IsWaiting);
        Missed.Write(writer);
        writer.VarI64(RestoredAt.Value);
        writer.VarInt(ZoneChanges);
        writer.VarI64(CreatedCount);
        writer.VarI64(SkippedCount);
        writer.List(Skips, static (to, skipped) => skipped.Write(to));
        writer.List(Open, ScheduleCodec.OccurrenceName);
        writer.List(Finished, static (to, finished) =>
        {
            to.OccurrenceName(finished.Name);
            to.U8((byte)finished.State);
        });
        Settled.Write(writer);
        writer.Bool(Newest is not null);
        if (Newest is not null)
        {
            writer.OccurrenceName(Newest.Name);
            writer.VarI64(Newest.Version.Value);
            Newest.Before.Write(writer);
            Newest.Fills.Write(writer);
        }

        Requests.Write(writer);
        if (Watch != default)
        {
            Watch.Write(writer);
        }
    }

    /// <summary>Makes the leader's plans void. If the schedule is active, the leader then plans again at once.
    /// </summary>
    internal ScheduleRow Replanned(ApplyContext vnode) => this with
    {
        Step = vnode.Number,
        WakeAt = State == ScheduleState.Active ? vnode.Time - LeadMs : default,
        ZoneEdition = 0,
        Missed = IsSuspended ? new MissedTimes(vnode.Time, SkipReason.Paused) : Missed,
    };

    /// <summary>States whether the next restore is a move; see <see cref="RunElsewhereUntil"/>.</summary>
    internal ScheduleRow WithMoved(bool isMoved) => isMoved == (Settled.SkippedThrough == MovedMark)
        ? this
        : this with { Settled = Settled with { SkippedThrough = isMoved ? MovedMark : default } };

    /// <summary>Makes the newest job final, so that no change withdraws it.</summary>
    internal ScheduleRow WithNewestSettled() => Newest is null ? this : this with { Settled = Filled, Newest = null };

    /// <summary>Moves the cursor past skipped times, and records them.</summary>
    internal ScheduleRow WithSkipped(SkippedTimes skipped, TimetableCursor after)
    {
        var skips = Skips is [.., var last] && last.Reason == skipped.Reason && last.Last == Cursor.Time
            ? Skips.SetItem(Skips.Length - 1, last with { Count = last.Count + skipped.Count, Last = skipped.Last })
            : Skips.Add(skipped);
        return WithNewestSettled() with
        {
            Cursor = after,
            SkippedCount = SkippedCount + skipped.Count,
            Skips = skips.Length > SkipsMax ? skips.RemoveAt(0) : skips,
        };
    }

    private static bool IsSmall(long number) => number is >= 0 and <= Timetable.TimeMsMax;
}
