using System.Globalization;
using System.Text.Json.Serialization;

namespace TimeMachine.Orleans;

/// <summary>The meta of a reminder's schedule, and so of its ticks.</summary>
internal sealed record ReminderMeta(string Grain, string Name, DateTimeOffset First, TimeSpan Period)
{
    /// <summary>The <c>ServiceId</c>; null if release 0.2.0 stored the reminder.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Service { get; init; }

    /// <summary>Whether a move has only reserved the id. Such a schedule is no reminder yet.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsReserved { get; init; }

    [JsonIgnore]
    public GrainId GrainId => GrainIdText.Parse(Grain);

    /// <summary>Tells two registrations apart. It has whole milliseconds, as Orleans' SQL tables do.</summary>
    [JsonIgnore]
    public string Timing => string.Create(
        CultureInfo.InvariantCulture,
        $"{First.ToUnixTimeMilliseconds()}+{Period.Ticks / TimeSpan.TicksPerMillisecond}");

    public static ReminderMeta Of(ReminderEntry row) => new(
        GrainIdText.Of(row.GrainId), row.ReminderName, DateTime.SpecifyKind(row.StartAt, DateTimeKind.Utc), row.Period);

    /// <summary>Reads the form of <see cref="ToJson"/>, and the flat one of release 0.2.0.</summary>
    public static ReminderMeta Parse(string json)
    {
        using var document = JsonDocument.Parse(json);
        var root = document.RootElement;
        var meta = root.TryGetProperty("reminder", out var inner) ? inner : root;
        return meta.Deserialize<ReminderMeta>(JsonSerializerOptions.Web)
            ?? throw new JsonException("The meta is null, and not a reminder.");
    }

    public string ToJson() => $$"""{"reminder":{{JsonSerializer.Serialize(this, JsonSerializerOptions.Web)}}}""";

    /// <summary>Returns the first tick at or after a time; the last possible time if there is none.</summary>
    public DateTimeOffset NextTick(DateTimeOffset now)
    {
        if (First >= now)
        {
            return First;
        }

        var wait = TimeSpan.FromTicks((Period.Ticks - ((now - First).Ticks % Period.Ticks)) % Period.Ticks);
        return wait < DateTimeOffset.MaxValue - now ? now + wait : DateTimeOffset.MaxValue;
    }
}
