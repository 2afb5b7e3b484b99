using TimeMachine.Api.Endpoints;
using TimeMachine.Cli.Files;

namespace TimeMachine.Cli.Definitions;

/// <summary>A route, a schedule or the limits of a database, as a file or the cluster has it.</summary>
/// <param name="Scope">Where it belongs.</param>
/// <param name="Id">Its id. For limits, the database.</param>
/// <param name="Fields">The JSON of each field, including those that only a GET has.</param>
/// <param name="Place">Its line in the file, if that is known.</param>
internal sealed record Definition(Scope Scope, string Id, Dictionary<string, string> Fields, string? Place = null)
{
    public const string KeepDelivered = "keep_delivered";

    /// <summary>The settings of a database that a file has beside its routes and schedules.</summary>
    public static readonly string[] Keeping = [KeepDelivered, "finished_retention_ms"];

    public static readonly string[] Credentials = ["secrets", "headers", "authorities", "client_certificate"];

    /// <summary>Whether absent fields stay as they are, instead of getting their defaults.</summary>
    public bool IsPartial { get; init; }

    /// <summary>The fields into which variables were filled. Their values are not printed.</summary>
    public HashSet<string> FromVariables { get; init; } = [];

    public string Name => $"{Scope.Word} {string.Join('/', Names)}";

    public string Path => RestPath.Of([Scope.Word, .. Names]);

    public long Version => long.Parse(Fields["version"], CultureInfo.InvariantCulture);

    public bool IsFinished => Fields.GetValueOrDefault("state") == "\"finished\"";

    public bool IsPausedByRestore => Fields.GetValueOrDefault("paused_by_restore") == "true";

    /// <summary>Null if the pause stays as it is.</summary>
    public bool? IsPaused => Fields.GetValueOrDefault("paused") switch
    {
        "true" => true,
        "false" => false,
        not (null or "null") => throw Refuse("paused must be true or false."),
        _ => Fields.GetValueOrDefault("state") switch
        {
            "\"paused\"" => true,
            "\"active\"" => false,
            null or "\"finished\"" => null,
            _ => throw Refuse("state must be active, paused or finished."),
        },
    };

    /// <summary>The fields that can be compared and exported: not the id, the pause or credentials.</summary>
    public Dictionary<string, string> Settings =>
        Body.Where(static one => one.Key is not ("id" or "paused") && !Credentials.Contains(one.Key)).ToDictionary();

    /// <summary>The fields of its PUT. A schedule is paused by another request.</summary>
    public Dictionary<string, string> Body
    {
        get
        {
            var body = Fields.Where(one => !Scope.Body.ReadOnlyFields.Contains(one.Key)).ToDictionary();
            if (Scope.Kind == Kind.Schedule)
            {
                body.TryAdd("meta", "{}");
                body.Remove("paused");
            }

            return body;
        }
    }

    private string[] Names => Scope.Kind == Kind.Database ? Scope.Names : [.. Scope.Names, Id];

    public static Definition Of(JsonElement response) => Of(new Entry("", JsonText.FieldsOf(response.GetRawText())));

    /// <summary>Reads an item of a list. Its names show its kind.</summary>
    /// <exception cref="FormatException">It is something else.</exception>
    public static Definition Of(Entry item)
    {
        var (database, collection, id) = (NameOf("db"), NameOf("collection"), NameOf("id"));
        var kind = collection is not null ? Kind.Schedule : id is not null ? Kind.Route : Kind.Database;
        var problem = item.Fields.ContainsKey("trigger_time") ? "This is a job. 'tm job import' reads jobs."
            : item.Fields.ContainsKey("scopes") ? "This is a key. Keys cannot be changed: use 'tm key create'."
            : database is null ? "The file must begin with 'databases:', or each of its items must have db. "
                + "See 'tm apply --help'."
            : id is null && (kind == Kind.Schedule || !item.Fields.Keys.Any(IsOfDatabase)) ? "id is missing."
            : null;
        return problem is null
            ? new Definition(new Scope(kind, database!, collection), id ?? database!, item.Fields, item.Place)
            : throw new FormatException(item.Problem ?? $"{item.Place}: {problem}");

        static bool IsOfDatabase(string field) => field == "effective" || PutBody.Database.Fields.ContainsKey(field);

        string? NameOf(string field) => item.Get(field, JsonText.TextOf);
    }

    /// <summary>The second of its creation, if a response counts <c>every_ms</c> from it; otherwise null.</summary>
    public string? ImpliedAnchor =>
        Fields.ContainsKey("every_ms") && !Fields.ContainsKey("anchor_at") && !Fields.ContainsKey("start_at")
            ? $"{long.Parse(Fields["created_at"], CultureInfo.InvariantCulture) / 1_000 * 1_000}"
            : null;

    /// <summary>The route that is notified of this route's dead jobs; null for none.</summary>
    public string? OnDead => TextOf("on_dead");

    /// <summary>The route that gets this schedule's alerts; null for none.</summary>
    public string? AlertRoute => TextOf("alert", "route");

    /// <summary>Returns the text of a field; null if it has none.</summary>
    public string? TextOf(string name) =>
        Fields.GetValueOrDefault(name) is ['"', ..] json ? JsonText.TextOf(json) : null;

    /// <summary>Returns the text of a part of a nested object; null if it has none.</summary>
    public string? TextOf(string parent, string part) => Fields.GetValueOrDefault(parent) is ['{', ..] json
        ? (this with { Fields = JsonText.FieldsOf(json) }).TextOf(part)
        : null;

    public bool Notifies(Definition route) => Scope == route.Scope && OnDead == route.Id;

    /// <summary>Whether a response shows that the route has a credential.</summary>
    public bool Shows(string credential) => credential == "secrets"
        ? Fields.GetValueOrDefault("secret_count", "0") != "0"
        : Fields.GetValueOrDefault(credential) is ['[' or '{', _, _, ..];

    /// <summary>Returns it as a GET would after its PUT.</summary>
    /// <exception cref="FormatException">A node would refuse it.</exception>
    public Definition Predict(bool isNew) =>
        Scope.Body.Predict(Id, JsonText.ObjectOf(Body), isNew, out var problem) is { } shown
            ? this with { Fields = JsonText.FieldsOf(shown) }
            : throw Refuse(problem!);

    public FormatException Refuse(string message) => new($"{Place ?? Name}: {message}");
}
