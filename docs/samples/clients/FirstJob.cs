using TimeMachine.Client;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddTimeMachine().UseLocalNode("data/jobs")
    .AddJobType((Greeting job, ILogger<Greeting> log) => log.LogInformation("Hello, {Name}", job.Name));
var app = builder.Build();

app.MapGet("/", () => "Hello World!");
app.MapPost("/greet/{name}", (string name, IJobScheduler jobs) =>
    jobs.ScheduleAsync(new Greeting(name), after: TimeSpan.FromSeconds(10)));

app.Run();

record Greeting(string Name);
