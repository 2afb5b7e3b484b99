using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using TimeMachine.Client;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Sample;

// What a .NET service does to reach a cluster. Its own host is where the client belongs.
if (args is not [var gateway, var webhookUrl, var keyFile] || !IPEndPoint.TryParse(gateway, out var endpoint))
{
    await Console.Error.WriteLineAsync(
        "dotnet run --project docs/samples/orleans-client -- 127.0.0.1:30001 http://127.0.0.1:9000/hook data/key");
    return 2;
}

var key = await File.ReadAllTextAsync(keyFile);
var builder = Host.CreateApplicationBuilder();
builder.UseOrleansClient(client => client
    .UseStaticClustering(endpoint)
    .UseApiKey(key)
    .Configure<ClusterOptions>(options => (options.ClusterId, options.ServiceId) = ("time-machine", "timemachine")));
var sent = new TaskCompletionSource<Receipt>(TaskCreationOptions.RunContinuationsAsynchronously);
builder.Services.AddTimeMachine().UseOrleansGateways().AddJobType((Receipt job) => { sent.TrySetResult(job); });
using var host = builder.Build();
await host.StartAsync();
await Payments.RunAsync(host.Services.GetRequiredService<IClusterClient>(), webhookUrl, Console.Out);

// A job type needs no webhook: a worker of this program runs its handler.
await host.Services.GetRequiredService<IJobScheduler>().ScheduleAsync(new Receipt(7), TimeSpan.FromSeconds(1));
var receipt = await sent.Task.WaitAsync(TimeSpan.FromMinutes(5));
Console.WriteLine($"sent the receipt for order {receipt.Order}");
await host.StopAsync();
return 0;
