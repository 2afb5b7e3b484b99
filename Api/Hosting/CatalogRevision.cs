namespace TimeMachine.Api.Hosting;

/// <summary>Returns a number that changes whenever the settings of a database change; null if it is unknown. Only a
/// node provides this service. A separate API process must poll the cluster.</summary>
public delegate long? CatalogRevision();
