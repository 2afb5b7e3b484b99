using TimeMachine.Api;
using TimeMachine.Api.Hosting;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Silo.Hosting;

/// <summary>Adds the REST operations to a node, for its Orleans clients and its HTTP port.</summary>
internal static class RestEndpoints
{
    public static void AddServices(IServiceCollection services, ApiOptions settings)
    {
        services.AddSingleton<IReadiness, NodeReadiness>();
        services.AddSingleton<IKeySource, NodeKeys>();
        services.AddSingleton<CatalogRevision>(
            static provider => () => provider.GetRequiredService<INode>().CatalogRevision);
        services.AddSingleton<CatalogChange>(
            static provider => known => provider.GetRequiredService<INode>().WaitForCatalogAsync(known));
        services.AddSingleton<ProcessEnded>(
            static provider => process => provider.GetRequiredService<INode>().HasProcessEnded(process));
        services.AddTimeMachineApi(settings);
    }
}
