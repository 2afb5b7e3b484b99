// The tests of the packages copy this program into the template webapi, whose build starts it to list its endpoints.
using TimeMachine.Client;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddOpenApi();
builder.Services.AddTimeMachine().UseLocalNode("data/jobs")
    .AddJobType((Greeting job) => Console.WriteLine($"Hello, {job.Name}"));
builder.Services.AddHostedService<Seeding>();

var app = builder.Build();
app.MapPost("/greet/{name}", (string name, IJobScheduler jobs) =>
    jobs.ScheduleAsync(new Greeting(name), after: TimeSpan.Zero));
app.Run();

internal sealed record Greeting(string Name);

internal sealed class Seeding(IJobScheduler jobs) : BackgroundService
{
    protected override Task ExecuteAsync(CancellationToken stoppingToken) =>
        jobs.ScheduleAsync(new Greeting("start"), after: TimeSpan.Zero, cancellationToken: stoppingToken);
}
