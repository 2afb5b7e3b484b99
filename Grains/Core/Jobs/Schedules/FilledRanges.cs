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

    public static FilledRanges Empty { get; } = new([], null);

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

    public bool MayContain(Occurrence occurrence) =>
        Contains(occurrence) || Forgotten?.Contains(occurrence.Time.Value) == true;

    /// <summary>Returns whether it is no longer known which times of a range have had their jobs.</summary>
    public bool HasForgotten(TimeRange range) => Forgotten?.Overlaps(range) == true;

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
            ? new FilledRanges([.. ranges], Forgotten)
            : new FilledRanges([.. ranges[1..]], ranges[0].Times.Joined(Forgotten ?? default));
    }

    /// <summary>Drops the local times, which mean other instants after a change of the zone.</summary>
    internal FilledRanges WithoutNames() =>
        this with { Ranges = ImmutableArray.CreateRange(Ranges, static range => new FilledRange(range.Times)) };

    internal void Write(ByteWriter writer)
    {
        writer.List(Ranges, static (to, range) => range.Write(to));
        writer.Bool(Forgotten is not null);
        Forgotten?.Write(writer);
    }

    internal static FilledRanges Read(ref ByteReader reader) =>
        new(reader.List(RangesMax, FilledRange.Read), reader.Bool() ? TimeRange.Read(ref reader) : null);
}
