using TimeMachine.Cli.Files;

namespace TimeMachine.Cli.Definitions;

/// <summary>Prints the file that <c>tm apply</c> reads.</summary>
internal sealed class ExportCommand(Session session)
{
    private readonly Argument<string[]> _databases = new("database") { Description = "The databases. Default: all" };

    public Command Create() => session.Command(
        "export",
        """
        Print routes and schedules as YAML for 'tm apply', without credentials and default values

          tm export shop > shop.yaml
          tm export shop --output json > shop.json
        """,
        [_databases],
        RunAsync);

    /// <summary>Returns the JSON of a field, with a time as text.</summary>
    public static string Readable(string field, string json) =>
        Output.IsTime(field) && long.TryParse(json, CultureInfo.InvariantCulture, out var ms)
            ? JsonText.Quote(Output.TextOfTime(ms))
            : json;

    private async Task<int> RunAsync()
    {
        if (session.Output.Format == Output.Csv)
        {
            throw new FormatException("An export is YAML or JSON. 'tm route list' and 'tm schedule list' write CSV.");
        }

        var names = session.Get(_databases) is { Length: > 0 } given ? given : await session
            .ListAsync("/database", "databases").Select(static one => $"{one.GetProperty("db")}").ToArrayAsync();

        // The cluster lists schedules unsorted. And nothing is printed before all is read, because 'tm apply --prune'
        // would delete what a partial export lacks.
        using var spool = new Spool();
        var databases = new List<(string, JsonTree)>();
        foreach (var name in names.Distinct())
        {
            databases.Add((name, await ReadAsync(name, spool)));
        }

        session.Output.WriteTree(new JsonTree([("databases", new JsonTree(databases))]));
        return ExitStatus.Done;
    }

    private async Task<JsonTree> ReadAsync(string database, Spool spool)
    {
        var routes = await ReadAsync(new Scope(Kind.Route, database), spool, depth: 4);
        var schedules = await ReadAsync(new Scope(Kind.Schedule, database), spool, depth: 5);
        routes.ForEach(route => session.Note(route.Note));
        session.Note(routes.Count + schedules.Count == 0 ? $"{database} has no routes and no schedules." : null);
        var settings = (await new Scope(Kind.Database, database).ReadAsync(session)).Single().Fields
            .Where(static field => Definition.Keeping.Contains(field.Key) && field.Value != "false");
        var collections = schedules.GroupBy(static one => one.Collection!).Select(static all => (all.Key, TreeOf(all)));
        return new JsonTree(
            [.. JsonTree.Of(settings).Fields, ("routes", TreeOf(routes)), ("schedules", new JsonTree(collections))]);
    }

    private ValueTask<List<Item>> ReadAsync(Scope scope, Spool spool, int depth) => scope.ListAsync(session)
        .Select(one => new Item(
            one.Scope.Collection,
            one.Id,
            spool.Add(string.Concat(JsonTree.Of(FieldsOf(one)).Pieces(depth))),
            NoteOf(one)))
        .OrderBy(static item => $"{item.Collection}/{item.Id}", StringComparer.Ordinal).ToListAsync();

    private static string? NoteOf(Definition one) => Array.Exists(Definition.Credentials, one.Shows)
        ? $"{one.Name} is exported without {string.Join(", ", Definition.Credentials.Where(one.Shows))}."
        : null;

    /// <summary>A field has its default if the result is the same without it.</summary>
    private static Dictionary<string, string> FieldsOf(Definition definition)
    {
        var fields = definition.Settings;
        var whole = Predict(fields);
        foreach (var name in fields.Keys.ToList())
        {
            if (whole is not null && Predict(fields.Where(field => field.Key != name)) == whole)
            {
                fields.Remove(name);
            }
        }

        if (definition.ImpliedAnchor is { } anchor)
        {
            fields["anchor_at"] = anchor;
        }

        fields = fields.ToDictionary(static field => field.Key, static field => Readable(field.Key, field.Value));
        if (definition.IsFinished)
        {
            fields["state"] = definition.Fields["state"];
        }
        else if (definition.IsPaused == true)
        {
            fields["paused"] = "true";
        }

        return fields;

        string? Predict(IEnumerable<KeyValuePair<string, string>> some) =>
            definition.Scope.Body.Predict(definition.Id, JsonText.ObjectOf(some), isNew: false, out _);
    }

    private static JsonTree TreeOf(IEnumerable<Item> items) =>
        new(items.Select(static item => (item.Id, JsonTree.Of(item.ReadJson))));

    /// <summary>The part of a route or schedule that stays in memory.</summary>
    private sealed record Item(string? Collection, string Id, Func<string> ReadJson, string? Note);
}
