using TimeMachine.Cli.Files;

namespace TimeMachine.Cli.Commands;

/// <summary>Builds the request of a command that changes some settings, and keeps the others.</summary>
/// <param name="session">The run of the command.</param>
/// <param name="fields">All options that set a field.</param>
/// <param name="optional">Those of them that have a default.</param>
internal sealed class Patch(Session session, Field[] fields, Field[] optional)
{
    public Option<string[]> Reset { get; } = Symbols.Reset(optional, ParentsOf(fields));

    /// <summary>Returns the request; null if no setting was given.</summary>
    public async Task<RestRequest?> RequestAsync(string path, ChangeOptions options)
    {
        var body = Field.Read(session, fields);
        var resets = session.Get(Reset)!;
        foreach (var one in optional.Where(one => resets.Contains(one.Name[2..])))
        {
            body.TryAdd(one.JsonName, one.JsonName == "meta" ? "{}" : "null");
        }

        // A PATCH replaces a nested object as a whole, so the parts that stay must be sent again.
        foreach (var parent in ParentsOf(fields).Except(resets).Where(parent => IsPartlyGiven(parent, body)))
        {
            var current = await session.SendAsync(new(HttpMethod.Get, path));
            options = options with { IfVersion = options.IfVersion ?? current.GetProperty("version").GetInt64() };
            foreach (var (name, json) in JsonText.FieldsOf(Cells.Find(current, parent)?.GetRawText() ?? "{}"))
            {
                body.TryAdd($"{parent}.{name}", json);
            }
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

    private bool IsPartlyGiven(string parent, Dictionary<string, string> body)
    {
        var parts = Array.FindAll(fields, one => Field.ParentOf(one.JsonName) == parent);
        var givenCount = parts.Count(part => body.ContainsKey(part.JsonName));
        return givenCount > 0 && givenCount < parts.Length;
    }
}
