using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Commands;

/// <summary>The options that select jobs in searches, counts and bulk operations.</summary>
internal sealed class JobFilters(Session session)
{
    public static readonly string[] AllStates =
        ["scheduled", "claimed", "retrying", "delivered", "dead", "unknown", "cancelled", "expired"];

    private readonly Field[] _fields =
    [
        Field.List(
            "--state",
            "states",
            "state",
            "Only jobs in one of these states, with commas between: "
                + string.Join(", ", AllStates.Select(Words.OfState)),
            static (text, _) => string.Join(',', Words.ToRestStates(text).Split(',').Select(Values.Quoted))),
        Field.Text("--route", "route", "id", "Only jobs of this route"),
        Field.Tags("Only jobs with this tag, such as customer=7. Repeat it to require several"),
        Field.Text("--id-prefix", "id_prefix", "text", "Only jobs whose ids begin with this text"),
        Field.Text("--lane-id", "lane_id", "id", "Only jobs with this id behind the key of any lane"),
        Field.Text("--reason", "reason", "text", "Only dead and unknown jobs with this reason of 'tm job reasons'"),
        Field.Time("--due-from", "due_from", "Only jobs due at this time or later, such as now or 2030-01-31T18:00Z")
            .WithAlias("--from"),
        Field.Time("--due-to", "due_to", "Only jobs due before this time, such as +1h").WithAlias("--to"),
        Field.Time("--finished-from", "finished_from", "Only jobs that finished at this time or later, such as -1d"),
        Field.Time("--finished-to", "finished_to", "Only jobs that finished before this time"),
    ];

    public Argument<string?> Collection { get; } = new("collection")
    {
        Description = "A collection, such as orders. Leave it out for the whole database",
        Arity = ArgumentArity.ZeroOrOne,
    };

    public IEnumerable<Option> Options => _fields;

    /// <summary>Whether an option was given. The collection does not count.</summary>
    public bool HasOption => Field.Read(session, _fields).Count > 0;

    /// <summary>Converts the JSON of fields to the parameters of a query.</summary>
    public static List<(string, string?)> QueryOf(Dictionary<string, string> fields) =>
        [.. fields.Select(static field => (field.Key == "states" ? "state" : field.Key, TextOf(field.Value)))];

    /// <summary>Returns the JSON of the conditions that were given, by their names.</summary>
    public Dictionary<string, string> Read()
    {
        var fields = Field.Read(session, _fields);
        if (session.Get(Collection) is { } collection)
        {
            fields["collection"] = Values.Quoted(collection);
        }

        return fields;
    }

    private static string TextOf(string json) => JsonNode.Parse(json) switch
    {
        JsonArray items => string.Join(',', items),
        JsonObject tags => string.Join(',', tags.Select(static tag => $"{tag.Key}={tag.Value}")),
        var value => $"{value}",
    };
}
