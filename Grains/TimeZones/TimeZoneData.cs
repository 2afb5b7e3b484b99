using System.Collections.Concurrent;
using System.IO.Hashing;
using NodaTime;
using NodaTime.TimeZones;
using NodaTime.Utility;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Grains.TimeZones;

/// <summary>The IANA time-zone database, from Noda Time's copy or from a file. The machine's own data is never used: it
/// may be missing, and it changes without notice. Thread-safe.</summary>
internal sealed class TimeZoneData : ITimeZones
{
    private readonly TzdbDateTimeZoneSource _source;
    private readonly ConcurrentDictionary<string, Zone> _zones = new();

    private TimeZoneData(TzdbDateTimeZoneSource source, string version) => (_source, Version) = (source, version);

    public static TimeZoneData BuiltIn { get; } =
        new(TzdbDateTimeZoneSource.Default, TzdbDateTimeZoneSource.Default.TzdbVersion);

    public string Version { get; }

    /// <summary>Whether this is a file with an earlier IANA release than the built-in data.</summary>
    public bool IsOutdated => string.CompareOrdinal(_source.TzdbVersion, BuiltIn.Version) < 0;

    /// <summary>The ids that name a city or an island, without old names such as Canada/Pacific.</summary>
    public IEnumerable<string> Places => _source.ZoneLocations?.Select(static place => place.ZoneId) ?? [];

    /// <summary>Reads a file in Noda Time's format NZD, or returns the built-in data for an empty path.</summary>
    /// <exception cref="InvalidDataException">The file cannot be read, or is invalid.</exception>
    public static TimeZoneData Load(string path)
    {
        if (path.Length == 0)
        {
            return BuiltIn;
        }

        try
        {
            var bytes = File.ReadAllBytes(path);
            var source = TzdbDateTimeZoneSource.FromStream(new MemoryStream(bytes));
            source.Validate();

            // A patched file may keep the name of its release. Reading every zone finds damage now instead of later.
            var data = new TimeZoneData(source, $"{source.TzdbVersion}+{XxHash32.HashToUInt32(bytes):x8}");
            source.GetIds().ToList().ForEach(id => data.Find(id)!.SpanAt(new UnixMs(Timetable.TimeMsMax)));
            return data;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or InvalidNodaDataException
            or ArgumentException or InvalidOperationException)
        {
            throw new InvalidDataException($"'{path}' is not a readable file of time zones: {error.Message}", error);
        }
    }

    public ITimeZone? Find(string id) => _source.CanonicalIdMap.ContainsKey(id)
        ? _zones.GetOrAdd(id, static (name, source) => new Zone(source.ForId(name)), _source)
        : null;

    /// <summary>Returns the IANA id for a Windows id, or for an id in another letter case or with spaces around it.
    /// Any other text is returned as it is.</summary>
    public string Tidy(string id)
    {
        return Find(id) is not null ? id : _source.GetIds().FirstOrDefault(IsMeant)
            ?? _source.WindowsToTzdbIds.FirstOrDefault(pair => IsMeant(pair.Key)).Value
            ?? id;

        bool IsMeant(string known) => id.AsSpan().Trim().Equals(known, StringComparison.OrdinalIgnoreCase);
    }

    private sealed class Zone(DateTimeZone zone) : ITimeZone
    {
        public ZoneSpan SpanAt(UnixMs time)
        {
            var span = zone.GetZoneInterval(Instant.FromUnixTimeMilliseconds(time.Value));
            return new ZoneSpan(
                new UnixMs(span.HasStart ? span.Start.ToUnixTimeMilliseconds() : long.MinValue),
                new UnixMs(span.HasEnd ? span.End.ToUnixTimeMilliseconds() : long.MaxValue),
                span.WallOffset.Milliseconds);
        }
    }
}
