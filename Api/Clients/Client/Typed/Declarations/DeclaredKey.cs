namespace TimeMachine.Client;

/// <summary>Identifies a route or a schedule in its database.</summary>
/// <param name="Path">Its REST path after the database: one name for a route, and two for a schedule.</param>
internal sealed record DeclaredKey(string Path)
{
    public bool IsRoute => Path.LastIndexOf('/') == 0;

    public string Id => Uri.UnescapeDataString(Path.Split('/')[^1]);

    /// <summary>The words by which messages refer to it.</summary>
    public string Name => IsRoute ? $"route '{Id}'" : $"schedule '{Id}' of the collection '{Collection}'";

    /// <summary>The call that deletes a schedule, as a message recommends it.</summary>
    public string Deletion => $"TimeMachineClient.Schedules(\"{Collection}\").DeleteAsync(\"{Id}\")";

    public string Hash => JsonFields.HashOf(Path);

    public string Collection => Uri.UnescapeDataString(Path.Split('/')[1]);

    public static DeclaredKey OfRoute(string id) => new(RestPath.Of(id));

    public static DeclaredKey OfSchedule(string collection, string id) => new(RestPath.Of(collection, id));

    public string PathIn(string database) => RestPath.Of(IsRoute ? "route" : "schedule", database) + Path;
}
