namespace TimeMachine.Client;

/// <summary>Registered if a local node can take the place of the developer's cluster.</summary>
/// <param name="StartIfInUse">Starts the node in the background, unless the settings or a tool rule it out.</param>
internal sealed record LocalNodeOffer(Action StartIfInUse);
