using TimeMachine.Api.Endpoints;
using TimeMachine.Cli.Files;

namespace TimeMachine.Cli.Definitions;

/// <summary>Reads the file of <c>tm apply</c>: the tree that <c>tm export</c> writes, or the output of a list.
/// </summary>
internal sealed class DefinitionFile(TextFile file, Problems problems, DefinitionBudget budget)
{
    private static readonly PutBody[] Bodies = [PutBody.Route, PutBody.Schedule, PutBody.Database];
    private readonly DefinitionSet _set = new(problems, budget);

    public DefinitionSet Read()
    {
        var start = file.ReadStart();
        var isJson = JsonEntries.IsJson(start);
        var table = start.Length == 0 ? throw new InvalidDataException("The file is empty.")
            : isJson || HasTree() ? null
            : CsvTable.Find(file, FieldOf);
        using var reader = file.ReadDocument();
        var entries = isJson ? new JsonEntries(reader).ReadAll()
            : table is null ? ReadYaml(reader.ReadToEnd())
            : table.Read(reader, table.ColumnsOf(FieldOf, "Is this a list of routes, schedules or databases?"));
        foreach (var entry in entries)
        {
            if (entry.Fields.ContainsKey("databases"))
            {
                ReadTree(entry.Fields);
            }
            else if (problems.Try(() => Definition.Of(entry.IsRow ? WithTypes(entry) : entry)) is { } definition)
            {
                _set.HasListItems = true;
                _set.Add(definition);
            }
        }

        return _set;
    }

    private bool HasTree()
    {
        using var reader = file.Read();
        return reader.Lines().Any(static line => line.Text.StartsWith("databases:", StringComparison.Ordinal));
    }

    private IEnumerable<Entry> ReadYaml(string text) => Output.IsTableHeader(text)
        ? throw new InvalidDataException(Output.TableAdvice)
        : new YamlInput(text, file.Limits).ReadDocuments().Where(static json => json != "null")
            .SelectMany(static json => json[0] == '[' ? JsonText.ItemsOf(json) : [json])
            .Select(static (item, index) =>
                new Entry($"item {index + 1}", item[0] == '{' ? JsonText.FieldsOf(item) : []));

    private static string? FieldOf(string title) => Bodies
        .SelectMany(static body => body.Fields.Keys.Concat(body.ReadOnlyFields))
        .FirstOrDefault(field => CsvTable.AreAlike(field, title));

    private static Entry WithTypes(Entry row) => row with
    {
        Fields = row.Fields.Keys.ToDictionary(name => name, name => row.Get(name, cell => JsonOf(name, cell))!),
    };

    private static string JsonOf(string field, string cell)
    {
        var type = Bodies.Select(body => body.Fields.GetValueOrDefault(field)).OfType<Type>().FirstOrDefault();
        return type == typeof(string) || field is "db" or "collection" ? JsonText.Quote(Numbers.Unrounded(cell))
            : type == typeof(long?) && Numbers.OfCell(cell) is { } number && decimal.IsInteger(number) ? $"{number:0}"
            : bool.TryParse(cell, out var isTrue) ? (isTrue ? "true" : "false")
            : JsonText.IsValid(cell) ? cell.Trim()
            : field == "meta" ? throw new FormatException("""must be JSON, such as {"order":42}.""")
            : JsonText.Quote(cell);
    }

    private void ReadTree(Dictionary<string, string> root)
    {
        CheckKeys("The file", root.Keys.Where(static key => key is not ['x', '-', ..]), "databases");
        foreach (var (database, json) in MapOf("databases", root["databases"]))
        {
            var parts = MapOf($"database {database}", json);
            CheckKeys($"database {database}", parts.Keys, ["routes", "schedules", .. Definition.Keeping]);
            if (parts.IntersectBy(Definition.Keeping, static part => part.Key).ToDictionary() is { Count: > 0 } fields)
            {
                _set.Add(new Definition(new Scope(Kind.Database, database), database, fields) { IsPartial = true });
            }

            if (parts.TryGetValue("routes", out var routes))
            {
                ReadScope(new Scope(Kind.Route, database), routes);
            }

            foreach (var (name, all) in MapOf($"schedules of {database}", parts.GetValueOrDefault("schedules", "{}")))
            {
                ReadScope(new Scope(Kind.Schedule, database, name), all);
            }
        }
    }

    private void ReadScope(Scope scope, string json)
    {
        budget.Add(scope.Path);
        _set.Scopes.Add(scope);
        foreach (var (id, fields) in MapOf($"{scope.Word}s of {string.Join('/', scope.Names)}", json))
        {
            var named = new Definition(scope, id, []);
            named = named with { Fields = MapOf(named.Name, fields) };
            _set.Add(named);

            // With a version, it is a pasted response.
            var ignored = named.Fields.Keys.Intersect(scope.Body.ReadOnlyFields).Except(["state"]).FirstOrDefault();
            if (ignored is not null && !named.Fields.ContainsKey("version"))
            {
                problems.Add(named.Refuse($"{ignored} cannot be set.").Message);
            }
        }
    }

    /// <summary>An empty value is refused: a file that was cut off must not look like a request to delete.</summary>
    private static Dictionary<string, string> MapOf(string place, string json)
    {
        try
        {
            return json[0] == '{'
                ? JsonText.FieldsOf(json)
                : throw new FormatException("It must have names with values, or {} for none. See 'tm apply --help'.");
        }
        catch (FormatException error)
        {
            throw new InvalidDataException($"{place}: {error.Message}", error);
        }
    }

    private static void CheckKeys(string place, IEnumerable<string> keys, params string[] known)
    {
        if (keys.Except(known).FirstOrDefault() is { } unknown)
        {
            throw new InvalidDataException(
                $"{place} may have only {string.Join(", ", known)}, but has '{Problems.Short(unknown)}'.");
        }
    }
}
