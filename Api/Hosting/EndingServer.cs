using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http.Features;

namespace TimeMachine.Api.Hosting;

/// <summary>Stops the process if the server cannot listen. Otherwise the other services would run forever.</summary>
internal sealed class EndingServer(IServer server, IHostApplicationLifetime life) : IServer
{
    public IFeatureCollection Features => server.Features;

    public static void Wrap(IServiceCollection services)
    {
        var registered = services.Last(service => service.ServiceType == typeof(IServer));
        services.Remove(registered);
        services.AddSingleton<IServer>(provider => new EndingServer(
            (IServer)ActivatorUtilities.CreateInstance(provider, registered.ImplementationType!),
            provider.GetRequiredService<IHostApplicationLifetime>()));
    }

    public async Task StartAsync<TContext>(IHttpApplication<TContext> application, CancellationToken cancellationToken)
        where TContext : notnull
    {
        var isListening = false;
        try
        {
            await server.StartAsync(application, cancellationToken);
            isListening = true;
        }
        finally
        {
            if (!isListening)
            {
                life.StopApplication();
            }
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => server.StopAsync(cancellationToken);

    public void Dispose() => server.Dispose();
}
