using System.Collections.Immutable;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Jobs.Schedules;

/// <summary>A range of nominal times. It includes both ends.</summary>
public readonly record struct TimeRange(UnixMs From, UnixMs To)
{
    public bool Overlaps(TimeRange other) => From <= other.To && other.From <= To;

    public bool Contains(long ms) => From.Value <= ms && ms <= To.Value;

    /// <summary>Returns the smallest range that covers both. The default value stands for an empty range.</summary>
    public TimeRange Joined(TimeRange other) => this == default ? other : other == default ? this
        : new(From < other.From ? From : other.From, To > other.To ? To : other.To);

    internal void Write(ByteWriter writer)
    {
        writer.VarI64(From.Value);
        writer.VarI64(To.Value);
    }

    internal static TimeRange Read(ref ByteReader reader) => new(reader.NominalTime(), reader.NominalTime());
}

/// <summary>A range of nominal times whose jobs were created. It also holds their local times, for the first and the
/// second pass, because new time-zone data may change a nominal time but never a local one.</summary>
public readonly record struct FilledRange(TimeRange Times, TimeRange Local = default, TimeRange Repeated = default)
{
    public static FilledRange Of(TimeRange times, Occurrence occurrence)
    {
        var name = new TimeRange(new UnixMs(occurrence.Local.Value), new UnixMs(occurrence.Local.Value));
        return new FilledRange(
            times,
            occurrence.Kind == OccurrenceKind.Local ? name : default,
            occurrence.Kind == OccurrenceKind.Repeated ? name : default);
    }

    public bool Contains(Occurrence occurrence) => Times.Contains(occurrence.Time.Value)
        || (occurrence.Kind == OccurrenceKind.Local && Local.Contains(occurrence.Local.Value))
        || (occurrence.Kind == OccurrenceKind.Repeated && Repeated.Contains(occurrence.Local.Value));

    internal FilledRange Joined(FilledRange other) =>
        new(Times.Joined(other.Times), Local.Joined(other.Local), Repeated.Joined(other.Repeated));

    internal void Write(ByteWriter writer)
    {
        Times.Write(writer);
        Local.Write(writer);
        Repeated.Write(writer);
    }

    internal static FilledRange Read(ref ByteReader reader) =>
        new(TimeRange.Read(ref reader), TimeRange.Read(ref reader), TimeRange.Read(ref reader));
}

/// <summary>The ranges in which a job was created for every nominal time. They outlive the jobs, so that a backfill
/// creates no job twice.</summary>
/// <param name="Ranges">At most <see cref="RangesMax"/>, ascending, with gaps between them.</param>
/// <param name="Forgotten">Covers the older ranges that did not fit, and the gaps between them; null for none.</param>
public sealed record FilledRanges(ImmutableArray<FilledRange> Ranges, TimeRange? Forgotten)
{
    public const int RangesMax = 32;

    private const byte ForgottenFlag = 1;
    private const byte GapFlag = 2;
    private const byte SkippedFlag = 4;

    public static FilledRanges Empty { get; } = new([], null);

    /// <summary>The longest range within <see cref="Forgotten"/> that is known to have had no job, apart from the
    /// listed ranges. A schedule can return to it after a step back of the clock. It is the default value if there is
    /// none, and null if it is not recorded; see <see cref="WithGapRecorded"/>.</summary>
    public TimeRange? Gap { get; init; }

    /// <summary>The latest skipped time that the cursor has returned over, apart from outages and duplicates; 0 for
    /// none.</summary>
    public UnixMs SkippedThrough { get; init; }

    private int Flags => (Forgotten is null ? 0 : ForgottenFlag)
        | (Gap is null ? 0 : GapFlag)
        | (SkippedThrough == default ? 0 : SkippedFlag);

    public bool Contains(Occurrence occurrence)
    {
        foreach (var range in Ranges)
        {
            if (range.Contains(occurrence))
            {
                return true;
            }
        }

        return false;
    }

    public bool MayContain(Occurrence occurrence) => Contains(occurrence) || IsUnknown(occurrence.Time);

    /// <summary>Returns whether it is no longer known which times of a range have had their jobs.</summary>
    public bool HasForgotten(TimeRange range) => Forgotten?.Overlaps(range) == true;

    /// <summary>Returns up to when the times after a given one may all have had their jobs; that time if the next
    /// ones have not.</summary>
    internal UnixMs FilledThrough(UnixMs time)
    {
        foreach (var range in Ranges)
        {
            if (range.Times.Contains(time.Value + 1))
            {
                return range.Times.To;
            }
        }

        if (!IsUnknown(time + 1))
        {
            return time;
        }

        return Gap?.From > time ? Gap.Value.From - 1 : Forgotten!.Value.To;
    }

    /// <summary>Begins to record the gap, if a range is about to be forgotten.</summary>
    internal FilledRanges WithGapRecorded() =>
        Gap is null && Ranges.Length >= RangesMax - 1 ? this with { Gap = default(TimeRange) } : this;

    internal FilledRanges With(FilledRange added)
    {
        var ranges = new List<FilledRange>(Ranges.Length + 1);
        foreach (var range in Ranges)
        {
            if (range.Times.Overlaps(new TimeRange(added.Times.From - 1, added.Times.To + 1)))
            {
                added = added.Joined(range);
            }
            else
            {
                ranges.Add(range);
            }
        }

        ranges.Insert(ranges.FindLastIndex(range => range.Times.To < added.Times.From) + 1, added);
        return ranges.Count <= RangesMax
            ? this with { Ranges = [.. ranges] }
            : this with
            {
                Ranges = [.. ranges[1..]],
                Forgotten = ranges[0].Times.Joined(Forgotten ?? default),
                Gap = GapWith(ranges[0].Times),
            };
    }

    /// <summary>Drops the local times, which mean other instants after a change of the zone.</summary>
    internal FilledRanges WithoutNames() =>
        this with { Ranges = ImmutableArray.CreateRange(Ranges, static range => new FilledRange(range.Times)) };

    internal void Write(ByteWriter writer)
    {
        writer.List(Ranges, static (to, range) => range.Write(to));
        writer.U8((byte)Flags);
        Forgotten?.Write(writer);
        Gap?.Write(writer);
        if (SkippedThrough != default)
        {
            writer.VarI64(SkippedThrough.Value);
        }
    }

    internal static FilledRanges Read(ref ByteReader reader)
    {
        var ranges = reader.List(RangesMax, FilledRange.Read);
        var flags = reader.Closed(0, ForgottenFlag | GapFlag | SkippedFlag);
        return new FilledRanges(ranges, (flags & ForgottenFlag) == 0 ? null : TimeRange.Read(ref reader))
        {
            Gap = (flags & GapFlag) == 0 ? null : TimeRange.Read(ref reader),
            SkippedThrough = (flags & SkippedFlag) == 0 ? default : reader.NominalTime(),
        };
    }

    private bool IsUnknown(UnixMs time) =>
        Forgotten?.Contains(time.Value) == true && Gap?.Contains(time.Value) != true;

    /// <summary>Returns the gap after another range is forgotten.</summary>
    private TimeRange? GapWith(TimeRange range)
    {
        if (Gap is not { } gap || Forgotten is not { } forgotten)
        {
            return Gap;
        }

        var rest = gap.Overlaps(range) ? gap with { From = range.To + 1 } : gap;
        var added = range.From > forgotten.To
            ? new TimeRange(forgotten.To + 1, range.From - 1)
            : new TimeRange(range.To + 1, forgotten.From - 1);
        var longer = added.To - added.From > rest.To - rest.From ? added : rest;
        return longer.From <= longer.To ? longer : default(TimeRange);
    }
}
