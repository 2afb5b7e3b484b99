using System.Text.RegularExpressions;
using TimeMachine.Api.Endpoints;
using TimeMachine.Cli.Files;

namespace TimeMachine.Cli.Imports;

/// <summary>Converts an entry of a file into a job.</summary>
internal sealed partial class JobReader(Entry entry, WrittenTimes times, string? defaultRoute, bool isJsonLine)
{
    public static readonly string[] Fields =
        ["id", "trigger_time", "delay_ms", "route", "meta", "mode", "expire_after_ms", "tags", "lane"];

    /// <summary>1979. A smaller number has another unit, or is a date such as 203001311900.</summary>
    private const long TimeMsMin = 300_000_000_000;

    /// <summary>Returns the job; null for a job of a list that must not be sent again.</summary>
    /// <exception cref="FormatException">The entry is malformed. The message has its place.</exception>
    public JobSpec? Read()
    {
        CheckNames();
        var isStopped = entry.Get("stopped", static text =>
            bool.TryParse(text, out var isTrue) ? isTrue : throw new FormatException("must be true or false."));
        if (entry.Get("state", IsFinished) || isStopped || IsOfCluster())
        {
            return null;
        }

        if (entry.Get("successor", static text => text.Length > 0))
        {
            throw entry.Refuse("successor", "has newer content than this line. List the job again when it has none.");
        }

        var id = entry.Get("id", IdOf);
        var lane = LaneReader.Read(entry, id);
        var job = new JobSpec
        {
            Id = id is null || lane is null ? id : lane.IdOf(id),
            Lane = lane,
            Route = entry.Get("route", TextOf) ?? defaultRoute
                ?? throw entry.Refuse("route", "is missing. Give it in the file, or add --route."),
            Meta = ReadMeta(),
            TriggerTime = entry.Get("trigger_time", TimeOf),
            Delay = entry.Get("delay_ms", DurationOf),
            ExpireAfter = entry.Get("expire_after_ms", DurationOf),
            Tags = PartsOf("tags") ?? entry.Get("tags", TagsOf),
            Mode = entry.Get("mode", ModeOf),
        };
        if (job.Tags?.Values.All(TagValues.IsStoredForm) is false)
        {
            throw entry.Refuse("tags", "must have values without commas or control characters. Write %2C for a comma.");
        }

        return job.TriggerTime.HasValue != job.Delay.HasValue
            ? job
            : throw new FormatException($"{entry.Place}: A job needs either trigger_time or delay_ms.");
    }

    private void CheckNames()
    {
        if (entry.Problem is { } problem)
        {
            throw new FormatException(problem);
        }

        if (!entry.IsRow && entry.Fields.Keys.FirstOrDefault(
            static name => !Fields.Contains(name) && !PutBody.ShownJobFields.Contains(name)) is { } unknown)
        {
            throw entry.Refuse(
                Problems.Short(unknown), $"is not a field of a job. The fields are: {string.Join(", ", Fields)}.");
        }
    }

    /// <summary>Only the cluster creates the jobs of schedules, and notifications.</summary>
    private bool IsOfCluster() =>
        entry.Fields.ContainsKey("state") && ReservedId().IsMatch(entry.Get("id", TextOf) ?? "");

    private string TextOf(string value) => entry.IsRow ? Numbers.Unrounded(value) : JsonText.TextOf(value);

    private string IdOf(string value) => TextOf(value) is not ("" or "." or "..") and var id
        ? id
        : throw new FormatException("must not be empty, or one or two dots alone.");

    private bool IsFinished(string value) => TextOf(value).ToLowerInvariant() switch
    {
        "scheduled" or "claimed" or "retrying" => false,
        "delivered" or "dead" or "unknown" or "cancelled" or "expired" => true,
        _ => throw new FormatException("must be the state of a job, such as scheduled, or absent."),
    };

    private DeliveryMode? ModeOf(string value) =>
        CsvTable.AreAlike(TextOf(value), "at_least_once") ? DeliveryMode.AtLeastOnce
        : CsvTable.AreAlike(TextOf(value), "at_most_once") ? DeliveryMode.AtMostOnce
        : throw new FormatException("must be at_least_once or at_most_once.");

    private string ReadMeta()
    {
        if (PartsOf("meta") is { } parts)
        {
            return JsonText.ObjectOf(parts.ToDictionary(part => part.Key, part => JsonText.Quote(part.Value)));
        }

        var meta = entry.Fields.GetValueOrDefault("meta", "{}").Trim();
        return JsonText.IsValid(meta, Grains.Interfaces.Limits.MetaDepthMax)
            ? meta
            : throw entry.Refuse("meta", """must be JSON of at most 64 levels, such as {"order":42}."""
                + (entry.IsRow ? " For plain text, name the column like meta.note." : ""));
    }

    /// <summary>Collects the columns such as <c>tags.customer</c>; null if they are all empty.</summary>
    private Dictionary<string, string>? PartsOf(string field)
    {
        var prefix = field + ".";
        var parts = entry.Fields.Keys.Where(name => name.StartsWith(prefix, StringComparison.Ordinal))
            .Order(StringComparer.Ordinal)
            .ToDictionary(name => name[prefix.Length..], name => entry.Get(name, TextOf)!);
        return parts.Count == 0 ? null
            : entry.Fields.ContainsKey(field) ? throw entry.Refuse(field, $"cannot be combined with {prefix}NAME.")
            : parts;
    }

    private Dictionary<string, string> TagsOf(string value)
    {
        var tags = value[0] == '{' && JsonText.IsValid(value) ? JsonText.FieldsOf(value)
            : entry.IsRow ? Values.TagsOf(value.Split(',', StringSplitOptions.TrimEntries))
            : null;
        return tags is not null && tags.Values.All(static tag => tag is "null" or ['"', ..])
            ? tags.ToDictionary(tag => tag.Key, tag => tag.Value == "null" ? "" : JsonText.TextOf(tag.Value))
            : throw new FormatException("must be an object whose values are strings.");
    }

    private DateTimeOffset? TimeOf(string value)
    {
        var text = entry.IsRow || value[0] != '"' ? value : JsonText.TextOf(value);

        // Released scripts, and lists of the jobs that they have created, may have small numbers.
        var isExact = !entry.IsRow && value[0] != '"' && (isJsonLine || entry.Fields.ContainsKey("db"));
        var ms = NumberOf(text) switch
        {
            null => times.MsOf(text),
            < TimeMsMin when !isExact => throw new FormatException(
                $"'{Problems.Short(text)}' is too small for milliseconds since 1970. It may be seconds, or a "
                + "spreadsheet's serial number. Format it as a date and time."),
            var number => number.Value,
        };
        return decimal.IsInteger(ms) && ms >= DateTimeOffset.MinValue.ToUnixTimeMilliseconds()
            && ms <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? DateTimeOffset.FromUnixTimeMilliseconds((long)ms)
            : throw new FormatException("must be whole milliseconds since 1970, at most 100 years ahead.");
    }

    private TimeSpan? DurationOf(string value) =>
        NumberOf(value) is { } ms && decimal.IsInteger(ms) && Math.Abs(ms) < TimeSpan.MaxValue.Ticks / 10_000
            ? TimeSpan.FromMilliseconds((long)ms)
            : throw new FormatException(
                $"must be a whole number of milliseconds, such as 60000, but is {Problems.Short(value)}.");

    private decimal? NumberOf(string text) => entry.IsRow ? Numbers.OfCell(text) : Numbers.OfJson(text);

    [GeneratedRegex(@"^\{[^}]*\}@([0-9]{4}|run|dead)-")]
    private static partial Regex ReservedId();
}
