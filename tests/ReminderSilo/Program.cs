// A silo of an application that follows docs/orleans.md. ReminderChangeTests sends its commands by HTTP.
using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;
using Orleans.Configuration;
using TimeMachine.Client;
using TimeMachine.Orleans;
using TimeMachine.ReminderSilo;

var builder = WebApplication.CreateSlimBuilder(args);
var settings = builder.Configuration;
var sql = settings["Sql"]!;
builder.Services.AddSingleton(_ => NpgsqlDataSource.Create(sql));
builder.UseOrleans(silo =>
{
    silo.Configure<ClusterOptions>(static cluster => cluster.ServiceId = "shop")
        .ConfigureEndpoints(IPAddress.Loopback, settings.GetValue<int>("Port"), gatewayPort: 0)
        .UseAdoNetClustering(options =>
        {
            options.Invariant = "Npgsql";
            options.ConnectionString = sql;
        });
    if (settings["Providers"] is "orleans" or "both")
    {
        silo.UseAdoNetReminderService(options =>
        {
            options.Invariant = "Npgsql";
            options.ConnectionString = sql;
        });
        silo.Configure<ReminderOptions>(static options => options.MinimumReminderPeriod = TimeSpan.FromSeconds(1));
    }

    if (settings["Providers"] is "both" or "ours")
    {
        silo.Services.AddTimeMachine(settings.GetSection("TimeMachine")).AddWorkerMiddleware<NominalTimes>();
        silo.UseTimeMachineReminders();
    }
});

await using var app = builder.Build();
app.MapPost("/register", (int count, int seconds) => ForEachAsync(0, count, (grain, number) =>
    grain.RegisterAsync(TimeSpan.FromSeconds(seconds) * number / count, TimeSpan.FromSeconds(seconds))));
app.MapPost("/unregister", (int from, int count) =>
    ForEachAsync(from, count, static (grain, _) => grain.UnregisterAsync()));
app.MapPost("/import", () => app.Services.GetRequiredService<ReminderTransfer>().ImportAsync());
await app.StartAsync();
await Console.Out.WriteLineAsync("The silo is ready.");
await app.WaitForShutdownAsync();

Task ForEachAsync(int from, int count, Func<ISubscription, int, Task> call)
{
    var grains = app.Services.GetRequiredService<IGrainFactory>();
    return Parallel.ForEachAsync(
        Enumerable.Range(from, count),
        new ParallelOptions { MaxDegreeOfParallelism = 32 },
        async (number, _) => await call(grains.GetGrain<ISubscription>($"{number}"), number));
}
