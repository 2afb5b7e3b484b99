namespace TimeMachine.EntityFrameworkCore;

/// <summary>Names the tenants whose outboxes the relay reads. Each has its own database, schema or query filter. Set
/// either <see cref="Enter"/> or <see cref="Create"/>.</summary>
public sealed record OutboxTenants<TContext>
    where TContext : DbContext
{
    internal const int CountMax = 10_000;

    /// <summary>Returns the names of all tenants, at most 10,000, within a minute. Each call gets a new scope of
    /// services. The names appear in the log, so do not use connection strings as names.</summary>
    public required Func<IServiceProvider, CancellationToken, Task<IEnumerable<string>>> List { get; init; }

    /// <summary>Selects a tenant in a new scope of services, as a request does. The relay then takes the context, or
    /// its factory, from that scope.</summary>
    public Action<IServiceProvider, string>? Enter { get; init; }

    /// <summary>Creates a context for a tenant, with a new scope of services. The relay disposes of it. For a context
    /// that belongs to the scope, use <see cref="Enter"/>.</summary>
    public Func<IServiceProvider, string, TContext>? Create { get; init; }

    /// <summary>How often the relay calls <see cref="List"/>. It also does so when this process has saved an entry in
    /// an unknown database. Default: 10 s.</summary>
    public TimeSpan ListEvery { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Whether the relay also reads the database that the context has without a tenant. Default: true.
    /// </summary>
    public bool IncludesDefault { get; init; } = true;

    /// <summary>States that no two tenants use the same id or lane key, so that they stay as they are. By default, the
    /// relay puts the tenant's name and a colon before each one that does not begin with them.</summary>
    public bool IdsAreUnique { get; init; }
}
