namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>Identifies a route or a schedule in its database.</summary>
/// <param name="Path">Its REST path after the database: one name for a route, and two for a schedule.</param>
internal sealed record DeclaredKey(string Path)
{
    public bool IsRoute => Path.LastIndexOf('/') == 0;

    public string Id => Uri.UnescapeDataString(Path.Split('/')[^1]);

    public string Collection => Uri.UnescapeDataString(Path.Split('/')[1]);

    /// <summary>The words by which messages refer to it.</summary>
    public string Name => IsRoute ? $"route '{Id}'" : $"schedule '{Id}' of the collection '{Collection}'";

    /// <summary>The call that deletes a schedule, as a message recommends it.</summary>
    public string Deletion => $"TimeMachineClient.Schedules({Quoted(Collection)}).DeleteAsync({Quoted(Id)})";

    public string Hash => RecordHash.Of(Path);

    public static DeclaredKey OfRoute(string id) => new($"/{Uri.EscapeDataString(id)}");

    public static DeclaredKey OfSchedule(string collection, string id) =>
        new($"/{Uri.EscapeDataString(collection)}/{Uri.EscapeDataString(id)}");

    public static DeclaredKey OfRecord(string application) => OfSchedule(ReservedNames.Declarations, application);

    private static string Quoted(string name) => JsonFields.JsonOf(name);
}
