namespace TimeMachine.Grains.Interfaces;

/// <summary>The reply to a request for one route.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.route-reply")]
public sealed record RouteReply : Reply
{
    /// <summary>The route's id.</summary>
    [Id(0)]
    public string Id { get; init; } = "";

    /// <summary>The route's current version.</summary>
    [Id(1)]
    public long Version { get; init; }

    /// <summary>Whether the request created the route.</summary>
    [Id(2)]
    public bool IsNew { get; init; }

    /// <summary>The number of unfinished jobs, if they caused a delete to be refused.</summary>
    [Id(3)]
    public long UnfinishedCount { get; init; }

    /// <summary>The route; set only by a read.</summary>
    [Id(4)]
    public Route? Route { get; init; }

    /// <summary>Likely mistakes in a change that has succeeded, such as a host name that does not resolve yet, or
    /// hours that were removed; null if there is none.</summary>
    [Id(5)]
    public string? Warning { get; init; }

    /// <summary>The part of the warning that describes stored settings; null if there is none.</summary>
    [Id(6)]
    public string? StoredWarning { get; init; }
}
