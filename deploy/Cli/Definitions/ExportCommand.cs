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
        var databases = new Dictionary<string, string>();
        foreach (var name in names)
        {
            databases[name] = await ReadAsync(name);
        }

        var root = JsonText.Parse(Join(new() { ["databases"] = Join(databases, depth: 1) }, depth: 0));
        if (session.Output.IsTable)
        {
            await session.Terminal.Out.WriteAsync(YamlOutput.TextOf(root));
        }
        else
        {
            session.Output.WriteObject(root);
        }

        return ExitStatus.Done;
    }

    private async Task<string> ReadAsync(string database)
    {
        var routes = await new Scope(Kind.Route, database).ReadAsync(session);
        var collections = (await new Scope(Kind.Schedule, database).ReadAsync(session))
            .GroupBy(static one => one.Scope.Collection!).ToDictionary(all => all.Key, all => JsonOf(all, depth: 4));
        foreach (var route in routes.Where(static route => Array.Exists(Definition.Credentials, route.Shows)))
        {
            session.Note(
                $"{route.Name} is exported without {string.Join(", ", Definition.Credentials.Where(route.Shows))}.");
        }

        session.Note(routes.Count + collections.Count == 0 ? $"{database} has no routes and no schedules." : null);
        var settings = (await new Scope(Kind.Database, database).ReadAsync(session)).Single().Fields;
        var parts = settings.Where(static field => Definition.Keeping.Contains(field.Key) && field.Value != "false")
            .ToDictionary();
        (parts["routes"], parts["schedules"]) = (JsonOf(routes, depth: 3), Join(collections, depth: 3));
        return Join(parts, depth: 2);
    }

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

    private static string JsonOf(IEnumerable<Definition> all, int depth) =>
        Join(all.ToDictionary(one => one.Id, one => Join(FieldsOf(one), depth + 1)), depth);

    /// <summary>Writes an indented object. The serializer would also indent each meta, and so change it.</summary>
    private static string Join(Dictionary<string, string> fields, int depth)
    {
        var indent = "\n" + new string(' ', 2 * depth);
        var lines = fields.Select(field => $"{indent}  {JsonText.Quote(field.Key)}: {field.Value}");
        return fields.Count == 0 ? "{}" : $"{{{string.Join(',', lines)}{indent}}}";
    }
}
