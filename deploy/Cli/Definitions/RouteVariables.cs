using TimeMachine.Cli.Files;

namespace TimeMachine.Cli.Definitions;

/// <summary>Fills the variables of the environment into the credentials of a route, and into its address, which may
/// have a token too.</summary>
internal sealed class RouteVariables(Func<string, string?> variable)
{
    private static readonly string[] Fields = [.. Definition.Credentials, "webhook_url"];

    /// <exception cref="FormatException">A placeholder cannot be filled in.</exception>
    public Definition Fill(Definition route)
    {
        var fields = route.Fields.ToDictionary();
        var filled = new HashSet<string>();
        foreach (var name in Fields.Where(fields.ContainsKey))
        {
            try
            {
                fields[name] = Map(fields[name], text => Placeholders.Fill(text, key => Use(name, key)));
            }
            catch (FormatException error)
            {
                throw route.Refuse($"{name} {error.Message}");
            }
        }

        return route with { Fields = fields, FromVariables = filled };

        string? Use(string field, string key)
        {
            filled.Add(field);
            return variable(key);
        }
    }

    /// <summary>Changes each string of a field. Of an object, only the <c>value</c> is a credential: the other fields
    /// are the name of a header, or the description of a certificate in a list.</summary>
    private static string Map(string json, Func<string, string> change) => json[0] switch
    {
        '"' => JsonText.Quote(change(JsonText.TextOf(json))),
        '[' => $"[{string.Join(',', JsonText.ItemsOf(json).Select(item => Map(item, change)))}]",
        '{' => JsonText.ObjectOf(JsonText.FieldsOf(json).ToDictionary(
            static one => one.Key, one => one.Key == "value" ? Map(one.Value, change) : one.Value)),
        _ => json,
    };
}
