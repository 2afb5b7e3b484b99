using TimeMachine.Cli.Files;

namespace TimeMachine.Cli.Definitions;

/// <summary>A field that changes. Its values are JSON, and null if it is absent.</summary>
internal sealed record Difference(string Field, string? From, string? To)
{
    private const string Hidden = "\"(hidden)\"";

    /// <exception cref="FormatException">A node would refuse <paramref name="wanted"/>.</exception>
    public static List<Difference> Between(Definition? current, Definition wanted)
    {
        var (before, after) = (current?.Settings ?? [], wanted.Predict(isNew: current is null).Settings);
        var names = current is null ? after.Keys.Where(wanted.Fields.ContainsKey) : after.Keys.Union(before.Keys);
        var all = names
            .Select(name => new Difference(name, before.GetValueOrDefault(name), after.GetValueOrDefault(name)))
            .Where(static one => one.Normal(one.From) != one.Normal(one.To))
            .Select(one => wanted.FromVariables.Contains(one.Field) ? one.WithoutValues() : one).ToList();
        all.Remove(new("anchor_at", From: null, current?.ImpliedAnchor));
        if (wanted.IsPaused is { } isPaused && isPaused != (current?.IsPaused ?? false) && current?.IsFinished != true)
        {
            all.Add(new("paused", isPaused ? "false" : "true", isPaused ? "true" : "false"));
        }

        if (current is { IsPausedByRestore: true } && wanted is { IsPaused: true, IsPausedByRestore: false })
        {
            // The PUT makes the pause the operator's, so that 'tm backup resume' leaves it.
            all.Add(new("paused_by_restore", "true", null));
        }

        all.AddRange(Definition.Credentials.Select(name => OfCredential(name, current, wanted)).OfType<Difference>());
        return all;
    }

    public string ToJson() =>
        $$"""{"field":{{JsonText.Quote(Field)}},"from":{{From ?? "null"}},"to":{{To ?? "null"}}}""";

    public string TextOf(string? json) => json is null
        ? Field is "keep_responses" or Definition.KeepDelivered ? "false" : "(none)"
        : string.Concat(ExportCommand.Readable(Field, json).Split(['\r', '\n'], StringSplitOptions.TrimEntries));

    private Difference WithoutValues() => new(Field, From is null ? null : Hidden, Hidden);

    /// <summary>The cluster never shows a credential, so one in the file always counts as a change.</summary>
    private static Difference? OfCredential(string name, Definition? current, Definition wanted)
    {
        var from = current?.Shows(name) == true ? Hidden : null;
        return Rewrite(wanted.Fields.GetValueOrDefault(name, "null")) switch
        {
            "null" => null,
            "[]" or "\"\"" => from is null ? null : new(name, from, null),
            ['[' or '{', ..] when name is "authorities" or "client_certificate" => null,
            var same when same == Rewrite(current?.Fields.GetValueOrDefault(name) ?? "null") => null,
            _ => new(name, from, Hidden),
        };
    }

    /// <summary>Removes what the cluster does not keep, or YAML cannot: spaces, escapes, and the order of sets.
    /// </summary>
    private string? Normal(string? json) => (Field, json) switch
    {
        (_, null) or ("tags", "{}") or ("keep_responses" or Definition.KeepDelivered, "false") => null,
        ("tags", _) => SetOf(JsonText.Parse(json).EnumerateObject().Select(static tag => $"{tag.Name}={tag.Value}")),
        ("dates" or "exclude_dates", _) => SetOf(JsonText.Parse(json).EnumerateArray().Select(LocalTimeOf)),
        ("anchor_local", _) => LocalTimeOf(JsonText.Parse(json)),
        ("time_zone", _) => ZoneOf(json),
        ("hours", _) => SetOf(JsonText.FieldsOf(json).Select(static part =>
            $"{part.Key}={(part.Key == "time_zone" ? ZoneOf(part.Value) : Rewrite(part.Value))}")),
        ("cron", _) => string.Join(' ', JsonText.TextOf(json).Split().Where(static part => part.Length > 0))
            .Replace(", ", ",", StringComparison.Ordinal),
        _ => Rewrite(json),
    };

    private static string ZoneOf(string json) =>
        Zones.IdOf(JsonText.TextOf(json)) ?? JsonText.TextOf(json).Trim().ToUpperInvariant();

    private static string LocalTimeOf(JsonElement text) =>
        DateTime.TryParse($"{text}", CultureInfo.InvariantCulture, out var time) ? $"{time:O}" : $"{text}";

    private static string SetOf(IEnumerable<string> items) =>
        string.Join(',', items.Distinct().Order(StringComparer.Ordinal));

    private static string Rewrite(string json) =>
        JsonSerializer.Serialize(JsonText.Parse(json), CliJson.Default.JsonElement);
}
