namespace TimeMachine.Client;

/// <summary>The job or the schedule that a request concerns. Both are placed by the same rule.</summary>
/// <param name="Database">Its database.</param>
/// <param name="Collection">Its collection.</param>
/// <param name="CollectionPath">The path of that collection.</param>
/// <param name="Id">Its id; null if the cluster chooses one.</param>
internal sealed record JobTarget(string Database, string Collection, string CollectionPath, string? Id)
{
    public bool IsSchedule { get; init; }
}
