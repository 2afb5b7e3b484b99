using System.Globalization;
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Shop;
using TimeMachine.Chaos.Tests;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Documents;

/// <summary>The code of the .NET guide works.</summary>
public sealed class DotnetGuideTests
{
    [Fact]
    public async Task An_application_starts_without_the_cluster_and_uses_it_as_soon_as_a_node_runs()
    {
        using var place = new NodePlace();
        var url = string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{FreePorts.First()}");
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls(url);
        builder.Logging.ClearProviders();
        builder.AddOrleansClient(
            "key", new IPEndPoint(IPAddress.Loopback, 9), new IPEndPoint(IPAddress.Loopback, place.Ports[1]));
        await using var app = builder.Build();
        app.MapGet("/", () => "open");
        app.MapGet("/order", async (IClusterClient cluster) => await CodeOfMissingJobAsync(cluster));
        var starting = app.StartAsync(TestContext.Current.CancellationToken);
        using var probe = new NodeProbe(url);

        await probe.WaitForAsync("/", () => starting.IsFaulted, "open");
        await Assert.ThrowsAsync<ArgumentException>(
            () => CodeOfMissingJobAsync(app.Services.GetRequiredService<IClusterClient>()));

        await using var late = new RunningNode(place);
        await probe.WaitForAsync("/order", () => starting.IsFaulted, ErrorCodes.JobNotFound);
        await starting;
    }

    private static async Task<string> CodeOfMissingJobAsync(IClusterClient cluster) =>
        (await cluster.Jobs("shop", "payments").GetAsync("order-7")).Error!.Code;
}
