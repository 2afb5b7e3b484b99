// A web application with one scheduler and the runtime's default settings. The benchmark "local" starts it.
// It exits when its standard input closes.
using TimeMachine.BenchmarkWeb;

if (args is not [var product, var directory, var url])
{
    Console.Error.WriteLine("The benchmark \"local\" starts this program. See tests/Benchmarks/README.md.");
    return 2;
}

var builder = WebApplication.CreateBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
builder.Logging.SetMinimumLevel(LogLevel.Warning);

// Each product has its own class, so a process loads no library of the others.
var versions = product switch
{
    "local" => LocalJobs.AddTo(builder.Services, directory),
    "quartz" => QuartzJobs.AddTo(builder.Services, directory, usesWal: false),
    "quartz-wal" => QuartzJobs.AddTo(builder.Services, directory, usesWal: true),
    "hangfire" => HangfireJobs.AddTo(builder.Services, directory, pollsOften: false),
    "hangfire-polls" => HangfireJobs.AddTo(builder.Services, directory, pollsOften: true),
    "none" => NoJobs.AddTo(builder.Services),
    _ => throw new InvalidOperationException($"Unknown product: {product}"),
};

var app = builder.Build();
app.Urls.Add(url);
app.MapGet("/", static () => "Hello World!");
app.MapPost("/jobs/{number}/{dueMs}", static (string number, long dueMs, IJobs jobs) =>
    jobs.CreateAsync(Handler.TextOf(number, workMs: 0), DateTimeOffset.FromUnixTimeMilliseconds(dueMs)));
app.MapPost("/creates/{callerCount}/{lengthMs}", static (int callerCount, long lengthMs, IJobs jobs) =>
    Callers.CreateAsync(jobs.CreateAsync, callerCount, TimeSpan.FromMilliseconds(lengthMs)));

await app.StartAsync();
Console.WriteLine($"done {versions}");

// Reading the console blocks, so it must not take a thread from the product's pool.
await Task.Factory.StartNew(Console.In.ReadToEnd, TaskCreationOptions.LongRunning);
await app.StopAsync();
return 0;
