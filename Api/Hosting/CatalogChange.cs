namespace TimeMachine.Api.Hosting;

/// <summary>Waits until the <see cref="CatalogRevision"/> may differ from a known one, or the node has closed.
/// </summary>
public delegate Task CatalogChange(long known);
