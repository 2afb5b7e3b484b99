namespace TimeMachine.Core.Timetables;

/// <summary>A span of time in which a zone keeps one offset from UTC. The end is exclusive. The first span of a zone
/// starts at the lowest time, and the last one ends at the highest.</summary>
public readonly record struct ZoneSpan(UnixMs Start, UnixMs End, int OffsetMs);

/// <summary>The rules of one time zone.</summary>
public interface ITimeZone
{
    /// <summary>Returns the span that contains a time. Its offset is a whole number of seconds, within 18 hours.
    /// </summary>
    public ZoneSpan SpanAt(UnixMs time);
}

/// <summary>One edition of the time-zone data. It never changes, and any thread may read it.</summary>
public interface ITimeZones
{
    /// <summary>Identifies the edition, such as 2026a. Editions with different rules have different versions.</summary>
    public string Version { get; }

    /// <summary>Finds a zone by its IANA id; null if this edition does not have it.</summary>
    public ITimeZone? Find(string id);
}
