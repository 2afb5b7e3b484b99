namespace TimeMachine.Client;

/// <summary>Registered if a local node can take the place of the developer's cluster.</summary>
internal sealed class LocalNodeOffer;
