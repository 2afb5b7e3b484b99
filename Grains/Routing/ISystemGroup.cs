using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Grains.Routing;

/// <summary>Changes and reads routes and databases. Thread-safe. The test server has its own implementation.</summary>
internal interface ISystemGroup
{
    /// <summary>The cluster's feature level, as this node knows it.</summary>
    public FeatureLevel Level { get; }

    /// <inheritdoc cref="IVNodes.FirstStartWait"/>
    public string FirstStartWait => "";

    /// <inheritdoc cref="SystemGroupClient.AskAsync"/>
    public Task<JobAnswer> AskAsync(SystemCommand command);

    /// <inheritdoc cref="SystemGroupClient.RoutesAsync"/>
    public Task<RouteTable?> RoutesAsync();

    /// <inheritdoc cref="SystemGroupClient.UnfinishedAsync"/>
    public Task<long> UnfinishedAsync(RouteKey route);

    /// <inheritdoc cref="SystemGroupClient.UseAsync"/>
    public Task<DatabaseUse> UseAsync(string database);
}
