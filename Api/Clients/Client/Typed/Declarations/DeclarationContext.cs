using System.Net;

namespace TimeMachine.Client;

/// <summary>Holds the state that is needed to apply and remove declarations.</summary>
internal sealed class DeclarationContext
{
    private const int NameLengthMax = 200;
    private readonly TimeMachineClient _client;

    /// <exception cref="InvalidOperationException">The chosen name is invalid.</exception>
    public DeclarationContext(TimeMachineClient client, List<WantedState> wanted, string? chosenName, string hostName)
    {
        if (chosenName is not null && !IsName(chosenName))
        {
            throw new InvalidOperationException(
                $"'{chosenName}' is not a valid name for the setting Application. Write 1 to {NameLengthMax} "
                + "characters, without braces and control characters.");
        }

        // The route of a schedule cannot be deleted anyway, so it suits the record best.
        var routes = wanted.Select(static one => one.Patch.TextOf("route"))
            .Concat(wanted.Select(static one => one.Declaration.RouteId));
        _client = client;
        Wanted = wanted;
        Application = chosenName ?? (IsName(hostName) ? hostName : JsonFields.HashOf(hostName));
        Store = new RecordStore(client, Application, [.. routes.OfType<string>().Distinct()]);
        Requests = new DeclaredRequests(client, Warn);
        Presence = new Presence(wanted, hasChosenName: chosenName is not null);
    }

    public string Application { get; }

    /// <summary>The declarations, in the order in which to apply them.</summary>
    public List<WantedState> Wanted { get; }

    public RecordStore Store { get; }

    public DeclaredRequests Requests { get; }

    public Presence Presence { get; }

    /// <summary>Whether this instance has listed itself in the record.</summary>
    public bool HasJoined { get; set; }

    /// <summary>The recorded routes that no running code has declared at the last round.</summary>
    public IReadOnlyList<string> FormerRoutes { get; set; } = [];

    public bool WasPutByCall(DeclaredKey key) => _client.PutSchedules.Has(key.PathIn(_client.Database));

    /// <summary>Logs each distinct text once.</summary>
    public void Warn(string text) => _client.Warnings.Note("Declarations", text);

    public void WarnOfNoRecord(NoRecordException failure)
    {
        if (Wanted.Count > 0)
        {
            var isForbidden = failure.InnerException is TimeMachineException
            {
                Error.Status: (int)HttpStatusCode.Forbidden,
            };
            Warn("The application cannot keep a record of its declarations, so the options and schedules that "
                + "you remove from its code stay in force. "
                + (isForbidden ? "The record needs a key with the scopes read and write." : failure.Message));
        }
    }

    private static bool IsName(string name) => RestPath.IsName(name) && name.Length <= NameLengthMax
        && !name.Any(static character => character is '{' or '}' || char.IsControl(character));
}
