namespace TimeMachine.Core.Timetables;

/// <summary>The zone UTC, and the time-zone data that has no other zone.</summary>
public sealed class UtcOnly : ITimeZones, ITimeZone
{
    public const string Id = "UTC";

    public static UtcOnly Instance { get; } = new();

    public string Version => Id;

    public ITimeZone? Find(string id) => id == Id ? this : null;

    public ZoneSpan SpanAt(UnixMs time) => new(new UnixMs(long.MinValue), new UnixMs(long.MaxValue), 0);
}
