// A silo whose grains keep their deadlines with one product. The benchmark "deadlines" sends it a command on each line,
// and it replies with a line that starts with "done". It exits when its standard input closes.
using System.Globalization;
using System.Net;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using Orleans.Timers;
using TimeMachine.BenchmarkApplication;
using TimeMachine.BenchmarkSilo;
using TimeMachine.Client;
using TimeMachine.Orleans;
using TimeMachine.Silo.Tests.Reminders;

if (args is not [var clusterId, var port, var product, var sql, .. var node])
{
    Console.Error.WriteLine("The benchmark \"deadlines\" starts this program. See tests/Benchmarks/README.md.");
    return 2;
}

if (clusterId == "fill")
{
    var membership = await File.ReadAllTextAsync(Path.Combine(AppContext.BaseDirectory, "postgresql.sql"));
    await new Database(sql).RunAsync(membership + ReminderSchema.Script);
}

var builder = Host.CreateApplicationBuilder(
    new HostApplicationBuilderSettings { ContentRootPath = AppContext.BaseDirectory });

// After a kill, each failed call would be logged.
builder.Logging.SetMinimumLevel(LogLevel.Critical);
if (node is [_, var key, var url])
{
    builder.Configuration.AddCommandLine([$"--Node:ApiKey={key}", $"--Node:Urls:0={url}", "--Node:Database=benchmark"]);
}

builder.UseOrleans(silo =>
{
    silo.ConfigureEndpoints(IPAddress.Loopback, int.Parse(port, CultureInfo.InvariantCulture), gatewayPort: 0);
    silo.Configure<ClusterOptions>(cluster =>
    {
        cluster.ClusterId = clusterId;
        cluster.ServiceId = Fills.Service;
    });
    silo.UseAdoNetClustering(options =>
    {
        options.Invariant = "Npgsql";
        options.ConnectionString = sql;
    });
    AddProduct(silo, builder.Configuration.GetSection("Node"));
});

using var host = builder.Build();
await host.StartAsync();
var grains = host.Services.GetRequiredService<IGrainFactory>();
var grainType = product == "jobs" ? JobAuction.Type : ReminderAuction.Type;
Console.WriteLine("done");

// Reading the console blocks, so it must not take a thread from the silo's pool.
while (await Task.Factory.StartNew(Console.ReadLine, TaskCreationOptions.LongRunning) is { } line)
{
    var words = line.Split(' ');
    long[] numbers = [.. words.Skip(1).Select(static word => long.Parse(word, CultureInfo.InvariantCulture))];
    if (numbers is not [var first, var step, var count, var firstDueMs, var gapMs, var callerCount, var limitMs])
    {
        throw new InvalidOperationException($"Invalid command: {line}");
    }

    var auctions = new Auctions(grainType, first, step, (int)count, firstDueMs, gapMs);
    if (words[0] == "fill")
    {
        await FillAsync(auctions);
        Console.WriteLine("done");
        continue;
    }

    var latenciesUs = await auctions.CallAsync(
        index => CallAsync(words[0], auctions.IdAt(index), auctions.DueAt(index)),
        (int)callerCount,
        TimeSpan.FromMilliseconds(limitMs));
    Console.WriteLine($"done {string.Join(' ', latenciesUs)}");
}

return 0;

void AddProduct(ISiloBuilder silo, IConfiguration section)
{
    switch (product)
    {
        case "jobs":
            silo.AddTimeMachine(section).AddGrainJob<Close>();
            break;
        case "reminders":
            silo.AddTimeMachine(section);
            silo.UseTimeMachineReminders();
            break;
        case "orleans":
            silo.Configure<ReminderOptions>(static limits => limits.MinimumReminderPeriod = ReminderAuction.TickPeriod);
            silo.UseAdoNetReminderService(options =>
            {
                options.Invariant = "Npgsql";
                options.ConnectionString = sql;
            });
            break;
        default:
            throw new InvalidOperationException($"Unknown product: {product}");
    }
}

Task FillAsync(Auctions auctions) => product switch
{
    "jobs" => Fills.StoreJobsAsync(host.Services.GetRequiredService<IJobScheduler>(), auctions),
    "reminders" => Fills.StoreRemindersAsync(host.Services.GetRequiredService<IReminderRegistry>(), auctions),
    _ => Fills.CopyRowsAsync(sql, auctions),
};

Task CallAsync(string operation, GrainId id, DateTimeOffset due) => operation switch
{
    "ping" => grains.GetGrain<IAuction>(id).PingAsync(),
    "set" or "move" => grains.GetGrain<IAuction>(id).SetAsync(due),
    "set-when-ready" => SetWhenReadyAsync(grains.GetGrain<IAuction>(id), due),
    "read" => grains.GetGrain<IAuction>(id).ReadAsync(),
    "cancel" => grains.GetGrain<IAuction>(id).CancelAsync(),
    "list" => grains.GetGrain<IReminderAuction>(id).ListAsync(),
    "repeat" => grains.GetGrain<IReminderAuction>(id).RepeatAsync(due),
    _ => throw new InvalidOperationException($"Unknown operation: {operation}"),
};

// While Orleans' provider reads its table, a registration waits, and then fails.
static async Task SetWhenReadyAsync(IAuction auction, DateTimeOffset due)
{
    while (true)
    {
        try
        {
            await auction.SetAsync(due);
            return;
        }
        catch (Exception error) when (error is OrleansException or TimeoutException)
        {
            Console.Error.WriteLine($"The silo is not ready: {error.Message}");
            await Task.Delay(TimeSpan.FromMilliseconds(100));
        }
    }
}
