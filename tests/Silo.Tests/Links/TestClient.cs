using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Silo.Tests.Links;

/// <summary>An Orleans client of a node, as a service would have it.</summary>
internal sealed class TestClient : IAsyncDisposable
{
    private readonly IHost _host;

    /// <summary>Prepares it.</summary>
    /// <param name="gatewayPort">The node's port for clients.</param>
    /// <param name="key">The API key; null for none.</param>
    /// <param name="expectsSilence">Whether the test waits for a call that gets no response.</param>
    /// <param name="keepsTrying">Whether the retry filter never gives up.</param>
    public TestClient(int gatewayPort, string? key, bool expectsSilence = false, bool keepsTrying = false)
    {
        var timeout = expectsSilence ? TimeSpan.FromSeconds(1) : TimeSpan.FromMinutes(5);
        var builder = new HostApplicationBuilder(new HostApplicationBuilderSettings { DisableDefaults = true });
        builder.UseOrleansClient(client =>
        {
            client.UseStaticClustering(new IPEndPoint(IPAddress.Loopback, gatewayPort));
            client.Configure<ClusterOptions>(
                cluster => (cluster.ClusterId, cluster.ServiceId) = ("time-machine", "timemachine"));
            client.Configure<ClientMessagingOptions>(options => options.ResponseTimeout = timeout);
            if (key is not null)
            {
                client.UseApiKey(key);
            }

            client.UseConnectionRetryFilter((_, _) => Task.FromResult(keepsTrying));
        });
        _host = builder.Build();
    }

    public IGrainFactory Grains => _host.Services.GetRequiredService<IGrainFactory>();

    /// <summary>Repeats a call that times out, for about five minutes. A client that expects silence has a short
    /// timeout, which a busy machine may exceed.</summary>
    public static async Task<T> UntilAnsweredAsync<T>(Func<Task<T>> call)
    {
        for (var triesLeft = 300; ; triesLeft--)
        {
            try
            {
                return await call();
            }
            catch (TimeoutException) when (triesLeft > 0)
            {
                continue;
            }
        }
    }

    /// <summary>Connects.</summary>
    public Task StartAsync() => _host.StartAsync();

    public async ValueTask DisposeAsync()
    {
        await _host.StopAsync();
        _host.Dispose();
    }
}
