// The tests of the packages copy this program into the template webapi, whose build starts it to list its endpoints.
using TimeMachine.Client;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddOpenApi();
builder.Services.AddTimeMachine().UseLocalNode("data/jobs")
    .AddJobType((Greeting job) => Console.WriteLine($"Hello, {job.Name}"));

var app = builder.Build();
await app.Services.GetRequiredService<IJobScheduler>().ScheduleAsync(new Greeting("start"), after: TimeSpan.Zero);
app.MapPost("/greet/{name}", (string name, IJobScheduler jobs) =>
    jobs.ScheduleAsync(new Greeting(name), after: TimeSpan.Zero));
app.Run();

internal sealed record Greeting(string Name);
