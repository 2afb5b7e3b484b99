namespace TimeMachine.Cli.Shell;

/// <summary>An option that sets one field of a request.</summary>
internal sealed class Field : Option<string[]>
{
    private readonly Func<string[], Session, string> _toJson;

    private Field(string name, string json, string helpName, string help, Func<string[], Session, string> toJson)
        : base(name)
    {
        (JsonName, HelpName, Description, Arity, _toJson) = (json, helpName, help, ArgumentArity.ExactlyOne, toJson);
        CustomParser = static result => [.. result.Tokens.Select(static token => token.Value)];
    }

    /// <summary>The field's name in the REST interface. A part of a nested object has a dot, as in <c>lane.key</c>.
    /// </summary>
    public string JsonName { get; }

    /// <summary>The name by which <c>--reset</c> knows this field.</summary>
    public string SettingName => Name[2..];

    public static Field Text(string name, string json, string helpName, string help) =>
        new(name, json, helpName, help, static (texts, _) => Values.Quoted(texts[0]));

    /// <summary>A text that may come from a file.</summary>
    public static Field File(string name, string json, string help) =>
        new(name, json, "@file", help, static (texts, session) => Values.Quoted(Input.TextOf(texts[0], session)));

    public static Field Json(string name, string json, string help) => new(
        name, json, "json|@file", help, static (texts, session) => Values.JsonOf(Input.TextOf(texts[0], session)));

    public static Field Number(string name, string json, string help) =>
        new(name, json, "number", help, static (texts, _) => $"{Values.NumberOf(texts[0])}");

    public static Field Duration(string name, string json, string help) =>
        new(name, json, "duration", help, static (
            texts, _) => $"{(long)Values.DurationOf(texts[0]).TotalMilliseconds}");

    /// <summary>A duration, or <c>none</c>, which becomes -1.</summary>
    public static Field DurationOrNone(string name, string json, string help) =>
        new(name, json, "duration", help, static (
            texts, _) => texts[0] == "none" ? "-1" : $"{(long)Values.DurationOf(texts[0]).TotalMilliseconds}");

    public static Field Time(string name, string json, string help) =>
        new(name, json, "time", help, static (texts, _) => $"{Values.TimeMsOf(texts[0])}");

    public static Field Choice(string name, string json, string help, params string[] choices) =>
        (Field)Text(name, json, string.Join('|', choices), help).AcceptOnlyFromAmong(choices);

    /// <summary>The option <c>--state</c> with one of these states, as a word or as a name of the REST interface.
    /// </summary>
    public static Field State(string help, string[] states) => (Field)new Field(
        "--state",
        "state",
        string.Join('|', states.Select(Words.OfState)),
        help,
        static (texts, _) => Values.Quoted(Words.ToRestStates(texts[0])))
        .AcceptOnlyFromAmong([.. states.Select(Words.OfState).Union(states)]);

    /// <summary>An option that means true if it has no value.</summary>
    public static Field Switch(string name, string json, string help) =>
        (Field)new Field(name, json, "true|false", help, static (texts, _) => texts[0])
        {
            Arity = ArgumentArity.ZeroOrOne,
            CustomParser = static result => [result.Tokens is [var given] ? given.Value : "true"],
        }.AcceptOnlyFromAmong("true", "false");

    /// <summary>An option that may be repeated. <paramref name="toJson"/> converts one item.</summary>
    public static Field List(
        string name, string json, string helpName, string help, Func<string, Session, string>? toJson = null) => new(
        name,
        json,
        helpName,
        help,
        (texts, session) =>
            $"[{string.Join(',', texts.Select(text => toJson?.Invoke(text, session) ?? Values.Quoted(text)))}]")
        {
            Arity = ArgumentArity.OneOrMore,
        };

    /// <summary>Like <see cref="List"/>, but the single word <c>none</c> gives an empty list.</summary>
    public static Field ListOrNone(
        string name, string json, string helpName, string help, Func<string, Session, string> toJson) => new(
        name,
        json,
        helpName,
        help,
        (texts, session) =>
            texts is ["none"] ? "[]" : $"[{string.Join(',', texts.Select(text => toJson(text, session)))}]")
        {
            Arity = ArgumentArity.OneOrMore,
        };

    /// <summary>The option <c>--tag</c>, which may be repeated.</summary>
    public static Field Tags(string help) =>
        new("--tag", "tags", "name=value", help, static (texts, _) => ObjectOf(Values.TagsOf(texts)))
        {
            Arity = ArgumentArity.OneOrMore,
        };

    /// <summary>A duration that may have a minus sign.</summary>
    public static Field Shift(string name, string json, string help) => new(
        name,
        json,
        "duration",
        help,
        static (texts, _) => texts[0] is ['-', .. var back]
            ? $"{-(long)Values.DurationOf(back).TotalMilliseconds}"
            : $"{(long)Values.DurationOf(texts[0]).TotalMilliseconds}");

    public Field WithAlias(string alias)
    {
        Aliases.Add(alias);
        return this;
    }

    public Field AsRequired()
    {
        Required = true;
        return this;
    }

    /// <summary>Returns the field's value as JSON; null if the option was not given.</summary>
    public string? JsonIn(Session session)
    {
        try
        {
            return session.Get(this) is { Length: > 0 } texts ? _toJson(texts, session) : null;
        }
        catch (FormatException error)
        {
            throw new FormatException($"{Name}: {error.Message}", error);
        }
    }

    /// <summary>Returns the JSON of the fields that were given, by their names.</summary>
    public static Dictionary<string, string> Read(Session session, IEnumerable<Field> fields) => fields
        .Select(field => (field.JsonName, Json: field.JsonIn(session))).Where(static field => field.Json is not null)
        .ToDictionary(static field => field.JsonName, static field => field.Json!);

    /// <summary>Returns the name before the dot; null if the field is not a part of a nested object.</summary>
    public static string? ParentOf(string name) => name.Split('.', 2) is [var parent, _] ? parent : null;

    /// <summary>Joins the parts of each nested object, without those that are null. It is null if they all are.
    /// </summary>
    public static Dictionary<string, string> Nest(Dictionary<string, string> fields)
    {
        var nested = fields.Where(static one => ParentOf(one.Key) is null).ToDictionary();
        foreach (var group in fields.Where(one => !nested.ContainsKey(one.Key)).ToLookup(one => ParentOf(one.Key)!))
        {
            var parts = group.Where(static part => part.Value != "null")
                .ToDictionary(part => part.Key[(group.Key.Length + 1)..], static part => part.Value);
            nested[group.Key] = parts.Count == 0 ? "null" : ObjectOf(parts);
        }

        return nested;
    }

    /// <summary>Joins fields to an object. Their text is kept, so that a meta arrives byte for byte.</summary>
    public static string ObjectOf(IEnumerable<KeyValuePair<string, string>> fields) =>
        $"{{{string.Join(',', fields.Select(static field => $"{Values.Quoted(field.Key)}:{field.Value}"))}}}";

    public static string BodyOf(Session session, IEnumerable<Field> fields) => ObjectOf(Read(session, fields));
}
