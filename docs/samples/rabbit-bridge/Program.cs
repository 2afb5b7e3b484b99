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
builder.Services.AddTimeMachine(builder.Configuration.GetSection("TimeMachine"))
    .AddWorker(Topology.Route, new WorkerOptions { Slots = 256 }, _ => new DuePublisher(confirmed).PublishAsync);
var host = builder.Build();
host.Services.GetRequiredService<BrokerWatch>().Watch(confirmed);
await host.RunAsync();
