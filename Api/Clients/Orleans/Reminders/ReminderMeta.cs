using System.Globalization;
using System.Text.Json.Serialization;

namespace TimeMachine.Orleans;

/// <summary>The meta of a reminder's schedule, and so of its ticks.</summary>
internal sealed record ReminderMeta(string Grain, string Name, DateTimeOffset First, TimeSpan Period)
{
    /// <summary>The <c>ServiceId</c>; null if release 0.2.0 stored the reminder.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public string? Service { get; init; }

    /// <summary>When the schedule was written; null if release 0.5.0 or an older one did that.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public DateTimeOffset? StoredAt { get; init; }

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
    public static ReminderMeta Parse(string json) =>
        JsonSerializer.Deserialize(json, ReminderJson.Default.Envelope)?.Reminder
        ?? JsonSerializer.Deserialize(json, ReminderJson.Default.ReminderMeta)
        ?? throw new JsonException("The meta is null, and not a reminder.");

    public string ToJson() => JsonSerializer.Serialize(new Envelope(this), ReminderJson.Default.Envelope);

    public ReminderEntry ToRow() =>
        new() { GrainId = GrainId, ReminderName = Name, StartAt = First.UtcDateTime, Period = Period };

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

    internal sealed record Envelope(ReminderMeta? Reminder);
}
