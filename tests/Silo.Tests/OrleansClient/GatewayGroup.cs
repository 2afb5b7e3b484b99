namespace TimeMachine.Silo.Tests.OrleansClient;

/// <summary>The tests that share one <see cref="GatewayCluster"/>. Each uses its own database.</summary>
[CollectionDefinition(Name)]
public sealed class GatewayGroup : ICollectionFixture<GatewayCluster>
{
    public const string Name = "Orleans client";
}
