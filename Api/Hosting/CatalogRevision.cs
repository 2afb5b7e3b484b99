namespace TimeMachine.Api.Hosting;

/// <summary>Returns a number that changes with the records of the databases; null if it is unknown. Only a node
/// provides this service. The separate process must ask the cluster.</summary>
public delegate long? CatalogRevision();
