using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using RabbitMQ.Client;
using TimeMachine.Client;
using TimeMachine.RabbitBridge;

var builder = Host.CreateApplicationBuilder(args);
var broker = new ConnectionFactory { Uri = new Uri(builder.Configuration["Broker"] ?? "amqp://127.0.0.1") };
await using var connection = await broker.CreateConnectionAsync("time-machine-bridge");
await using var confirmed = await connection.CreateChannelAsync(
    new CreateChannelOptions(publisherConfirmationsEnabled: true, publisherConfirmationTrackingEnabled: true));
await Topology.DeclareAsync(confirmed);

builder.Services.AddSingleton(connection).AddSingleton<BrokerWatch>().AddHostedService<DelayIntake>();

// The bridge takes the jobs of any collection, so its worker has no job type.
var publisher = new DuePublisher(confirmed);
var options = new WorkerOptions { Slots = 256 };
builder.Services.AddTimeMachine(builder.Configuration.GetSection("TimeMachine"))
    .AddWorker(Topology.Route, options, _ => async (job, token) => await publisher.PublishAsync(job, token));
var host = builder.Build();
host.Services.GetRequiredService<BrokerWatch>().Watch(confirmed);
await host.RunAsync();
