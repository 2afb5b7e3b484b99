using TimeMachine.Cli.Commands;
using TimeMachine.Cli.Files;
using TimeMachine.Grains.Interfaces.Validation;

namespace TimeMachine.Cli.Imports;

/// <summary>Reads the lane of a job from an object, a key alone, or columns such as <c>lane.key</c>.</summary>
internal static class LaneReader
{
    public static readonly string[] Parts = [Key, Concurrency, Gap];

    private const string Key = "lane.key";
    private const string Concurrency = "lane.concurrency";
    private const string Gap = "lane.gap_ms";

    /// <summary>Returns null if the job has no lane. The ranges of its limits are checked later.</summary>
    /// <exception cref="FormatException">The lane is malformed. The message has its place.</exception>
    public static JobLane? Read(Entry job, string? id)
    {
        var whole = job.Get("lane", value => PartsOf(job, value));
        if (whole is null && !Array.Exists(Parts, job.Fields.ContainsKey))
        {
            return null;
        }

        if (whole is not null && job.Fields.ContainsKey(Key))
        {
            throw job.Refuse("lane", $"cannot be combined with {Key}.");
        }

        var key = Get(Key, static (entry, value) => entry.IsRow ? Numbers.Unrounded(value) : JsonText.TextOf(value));
        if (FlowRules.Check(new() { Key = key }, id is null ? null : LaneOptions.FullIdOf(id, key)) is { } refusal)
        {
            throw new FormatException($"{job.PlaceOf(refusal.Details["field"])}: {refusal.Message}");
        }

        return new JobLane(key ?? FlowRules.LaneKeyOf(id!)!)
        {
            Concurrency = Get(Concurrency, NumberOf) is { } count ? int.CreateSaturating(count) : null,
            Gap = Get(Gap, NumberOf) is { } ms ? TimeSpan.FromMilliseconds(ms) : null,
        };

        // A column of a part takes precedence, so that a limit can be added to a column of keys.
        T? Get<T>(string part, Func<Entry, string, T> parse)
        {
            var entry = whole is null || job.Fields.ContainsKey(part) ? job : whole;
            return entry.Get(part, value => parse(entry, value));
        }
    }

    private static Entry PartsOf(Entry job, string value)
    {
        var place = job.PlaceOf("lane");
        if (job.IsRow && value[0] != '{')
        {
            return new(place, new() { [Key] = JsonText.Quote(Numbers.Unrounded(value)) });
        }

        if (value[0] == '"')
        {
            return new(place, new() { [Key] = value });
        }

        if (value[0] != '{' || !JsonText.IsValid(value))
        {
            throw new FormatException("""must be a key without braces, or an object such as {"key":"customer-7"}.""");
        }

        var parts = JsonText.FieldsOf(value).ToDictionary(static part => $"lane.{part.Key}", static part => part.Value);
        return parts.Keys.Except(Parts).FirstOrDefault() is { } unknown
            ? throw new FormatException($"may have only key, concurrency and gap_ms, not {Problems.Short(unknown)}.")
            : new(place, parts);
    }

    /// <summary>The limit is far above all valid values, and keeps a gap within a <see cref="TimeSpan"/>.</summary>
    private static long? NumberOf(Entry entry, string value) =>
        (entry.IsRow ? Numbers.OfCell(value) : Numbers.OfJson(value)) is { } number && decimal.IsInteger(number)
            ? (long)Math.Clamp(number, -1, Grains.Interfaces.Limits.HorizonMs)
            : throw new FormatException($"must be a whole number, but is {Problems.Short(value)}.");
}
