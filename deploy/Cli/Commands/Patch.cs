using TimeMachine.Cli.Files;

namespace TimeMachine.Cli.Commands;

/// <summary>Builds the request of a command that changes some settings, and keeps the others.</summary>
/// <param name="session">The run of the command.</param>
/// <param name="fields">All options that set a field.</param>
/// <param name="optional">Those of them that have a default.</param>
internal sealed class Patch(Session session, Field[] fields, Field[] optional)
{
    public Option<string[]> Reset { get; } = Symbols.Reset(optional, ParentsOf(fields));

    /// <summary>Options that add items to the list in their field, instead of replacing it.</summary>
    public Field[] Additions { get; init; } = [];

    /// <summary>Adds the fields of options that stand for several.</summary>
    public Action<Dictionary<string, string>>? AddDerived { get; init; }

    /// <summary>Returns the request; null if no setting was given.</summary>
    public async Task<RestRequest?> RequestAsync(string path, ChangeOptions options)
    {
        var body = Field.Read(session, fields);
        AddDerived?.Invoke(body);
        var added = Field.Read(session, Additions);
        var resets = session.Get(Reset)!;
        foreach (var one in optional.Where(one => resets.Contains(one.SettingName)))
        {
            body.TryAdd(one.JsonName, one.JsonName == "meta" ? "{}" : "null");
        }

        // A PATCH replaces a nested object as a whole, so the parts that stay must be sent again.
        foreach (var parent in ParentsOf(fields).Except(resets).Where(parent => IsPartlyGiven(parent, body, added)))
        {
            var current = await ReadAsync(path, parent, body);
            options = options with { IfVersion = options.IfVersion ?? current.GetProperty("version").GetInt64() };
            foreach (var (name, json) in JsonText.FieldsOf(Cells.Find(current, parent)?.GetRawText() ?? "{}"))
            {
                body.TryAdd($"{parent}.{name}", json);
            }
        }

        foreach (var (name, items) in added)
        {
            body[name] = body.GetValueOrDefault(name) is ['[', _, .., ']'] list ? $"{list[..^1]},{items[1..]}" : items;
        }

        body = Field.Nest(body);
        foreach (var parent in ParentsOf(fields).Intersect(resets))
        {
            body.TryAdd(parent, "null");
        }

        return body.Count > 0 ? new(HttpMethod.Patch, path, Field.ObjectOf(body)) { Options = options } : null;
    }

    private static IEnumerable<string> ParentsOf(Field[] all) =>
        all.Select(static one => Field.ParentOf(one.JsonName)).OfType<string>().Distinct();

    private List<string> PartsOf(string parent) =>
        [.. fields.Select(static one => one.JsonName).Where(name => Field.ParentOf(name) == parent)];

    private bool IsPartlyGiven(string parent, Dictionary<string, string> body, Dictionary<string, string> added)
    {
        var parts = PartsOf(parent);
        return parts.Exists(part => body.ContainsKey(part) || added.ContainsKey(part))
            && !parts.TrueForAll(body.ContainsKey);
    }

    private async Task<JsonElement> ReadAsync(string path, string parent, Dictionary<string, string> body)
    {
        try
        {
            return await session.SendAsync(new(HttpMethod.Get, path));
        }
        catch (TimeMachineException failure) when (failure.Error.Code == "E025")
        {
            var missing = PartsOf(parent).Except(body.Keys).Select(session.OptionFor);
            throw new InvalidDataException(
                $"{failure.Message} Without reading, tm cannot keep the other parts of {parent}. "
                + $"Use a key with the scope read, or also give {string.Join(" and ", missing)}.");
        }
    }
}
