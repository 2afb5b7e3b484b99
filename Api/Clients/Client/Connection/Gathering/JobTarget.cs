namespace TimeMachine.Client;

/// <summary>The job that a request changes.</summary>
/// <param name="Database">Its database.</param>
/// <param name="Collection">Its collection.</param>
/// <param name="CollectionPath">The path of that collection.</param>
/// <param name="Id">Its id; null if the cluster chooses one.</param>
internal sealed record JobTarget(string Database, string Collection, string CollectionPath, string? Id);
