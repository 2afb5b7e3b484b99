using System.Collections.Concurrent;
using NodaTime;
using NodaTime.TimeZones;
using NodaTime.Utility;

namespace TimeMachine.Cli.Shell;

/// <summary>The time zones, by the rules that the nodes use. The machine's own rules may be older, or missing.
/// </summary>
internal static class Zones
{
    /// <summary>Names the file that the nodes have as <c>Node:TimeZoneFile</c>.</summary>
    public const string FileVariable = "TIME_MACHINE_TIME_ZONE_FILE";

    private static readonly Lazy<TzdbDateTimeZoneSource> Source = new(Load);
    private static readonly ConcurrentDictionary<string, DateTimeZone> ById = new();

    /// <summary>The zone of this machine. Only a zone without a known name follows the machine's rules.</summary>
    public static DateTimeZone Local =>
        Find(Environment.GetEnvironmentVariable("TZ")?.TrimStart(':') ?? TimeZoneInfo.Local.Id)
        ?? BclDateTimeZone.ForSystemDefault();

    /// <exception cref="FormatException">There is no such zone.</exception>
    public static DateTimeZone Named(string name) => Find(name)
        ?? throw new FormatException($"'{name}' is not a time zone. Write it like Europe/Berlin or UTC.");

    /// <summary>Returns the id that a node stores for an IANA or Windows id in any letter case; null for other text.
    /// </summary>
    public static string? IdOf(string name)
    {
        return Source.Value.CanonicalIdMap.ContainsKey(name)
            ? name
            : Source.Value.GetIds().FirstOrDefault(IsMeant)
                ?? Source.Value.WindowsToTzdbIds.FirstOrDefault(pair => IsMeant(pair.Key)).Value;

        bool IsMeant(string known) => name.AsSpan().Trim().Equals(known, StringComparison.OrdinalIgnoreCase);
    }

    private static DateTimeZone? Find(string name) =>
        IdOf(name) is { } id ? ById.GetOrAdd(id, Source.Value.ForId) : null;

    private static TzdbDateTimeZoneSource Load()
    {
        if (Environment.GetEnvironmentVariable(FileVariable) is not { Length: > 0 } path)
        {
            return TzdbDateTimeZoneSource.Default;
        }

        try
        {
            var source = TzdbDateTimeZoneSource.FromStream(new MemoryStream(File.ReadAllBytes(path)));
            source.Validate();
            return source;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or InvalidNodaDataException
            or ArgumentException or InvalidOperationException)
        {
            throw new FormatException($"{FileVariable} must name a file in the format NZD, but is '{path}'.", error);
        }
    }
}
