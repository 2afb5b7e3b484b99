using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using TimeMachine.Grains.Interfaces;

namespace Shop;

/// <summary>Connects an application to a cluster through Orleans.</summary>
public static class Registration
{
    /// <summary>Adds an Orleans client.</summary>
    /// <param name="builder">The application.</param>
    /// <param name="key">An API key with the scopes that the application needs.</param>
    /// <param name="gateways">The gateways of several nodes.</param>
    public static void AddOrleansClient(this IHostApplicationBuilder builder, string key, params IPEndPoint[] gateways)
    {
        builder.Services.Configure<HostOptions>(host => host.ServicesStartConcurrently = true);
        builder.UseOrleansClient(client => client
            .UseStaticClustering(gateways)
            .UseApiKey(key)
            .UseConnectionRetryFilter(async (error, cancellation) =>
            {
                await Task.Delay(TimeSpan.FromSeconds(1), cancellation);
                return true;
            })
            .Configure<ClusterOptions>(options =>
            {
                options.ClusterId = "time-machine";
                options.ServiceId = "timemachine";
            }));
    }
}
