using TimeMachine.Api;
using TimeMachine.Api.Hosting;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Silo.Hosting;

/// <summary>Adds the REST interface to a node if <c>TimeMachine:Api:Enabled</c> is set.</summary>
internal static class RestEndpoints
{
    public static void AddServices(IServiceCollection services, ApiOptions settings)
    {
        services.AddSingleton<IReadiness, NodeReadiness>();
        services.AddSingleton<IKeySource, NodeKeys>();
        services.AddSingleton<CatalogRevision>(
            static provider => () => provider.GetRequiredService<INode>().CatalogRevision);
        services.AddSingleton<ProcessEnded>(
            static provider => process => provider.GetRequiredService<INode>().HasProcessEnded(process));
        services.AddTimeMachineApi(settings);
    }

    public static void Map(WebApplication app) => app.MapTimeMachine();
}
