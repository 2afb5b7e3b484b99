using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Configuration;
using Shop;
using TimeMachine.Clients.Tests.Manual;
using TimeMachine.Clients.Tests.MappedConsole;
using TimeMachine.EntityFrameworkCore;

namespace TimeMachine.Clients.Tests.Guide;

/// <summary>The application of a reader who has followed the guide. Its two instances share one test server.</summary>
/// <remarks>The pages quote this code, so it has the names of a <c>Program.cs</c>.</remarks>
public sealed class GuideShop : IAsyncLifetime
{
    private const int InstanceCount = 2;

    // A database in memory lasts as long as one of its connections.
    private readonly SqliteConnection _db = new("Data Source=guide;Mode=Memory;Cache=Shared");
    private readonly List<WebApplication> _instances = [];

    public TimeMachineTestServer Cluster { get; private set; } = null!;

    /// <summary>A client of the instance that the test server gives the jobs to.</summary>
    public HttpClient Http { get; private set; } = null!;

    public IJobScheduler Jobs => _instances[0].Services.GetRequiredService<IJobScheduler>();

    internal PageConsole Console { get; } = new();

    internal Mailer Mailer { get; } = new();

    /// <summary>The ids of the jobs whose next attempt fails, with a retry after a minute.</summary>
    internal HashSet<string> Failing { get; } = [];

    public async ValueTask InitializeAsync()
    {
        await _db.OpenAsync();
        Cluster = await TimeMachineTestServer.StartAsync();
        while (_instances.Count < InstanceCount)
        {
            _instances.Add(await StartInstanceAsync());
        }

        Http = _instances[^1].GetTestClient();
    }

    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        foreach (var instance in _instances)
        {
            await instance.StopAsync();
            await instance.DisposeAsync();
        }

        await Cluster.DisposeAsync();
        await _db.DisposeAsync();
    }

    private static void AddConsoleAndHealth(WebApplicationBuilder builder)
    {
        builder.Services.AddAuthorizationBuilder()
            .AddPolicy("Staff", policy => policy.RequireRole("operator", "viewer"))
            .AddPolicy("Operators", policy => policy.RequireRole("operator"));
        builder.Services.AddHealthChecks().AddCheck<WorkerHealthCheck>("workers");
    }

    private static void MapEndpoints(WebApplication app)
    {
        app.MapPost("/orders/{order}", (int order, Payments payments) => payments.OpenAsync(order));
        app.MapPost("/orders/{order}/pay", (int order, Payments payments) => payments.PayAsync(order));
        app.MapGet("/orders/{order}", (int order, Payments payments) => payments.StateOf(order));

        app.MapPut("/reports/{customer}", Reports.SubscribeAsync);
        app.MapDelete("/reports/{customer}", Reports.UnsubscribeAsync);
        app.MapPost("/reports/{customer}", Reports.RequestAsync);

        app.MapPost("/scan", async (IJobScheduler jobs) =>
            await jobs.EnqueueAsync(new Scan("books"), id: "books") ? "queued" : "already waiting or running");

        app.MapTimeMachineConsole("/admin/jobs", "Staff", new() { WritePolicy = "Operators" });
        app.MapHealthChecks("/healthz");
    }

    private static async Task MapShippingAsync(WebApplication app)
    {
        await using (var scope = app.Services.CreateAsyncScope())
        {
            await scope.ServiceProvider.GetRequiredService<ShopDb>().Database.EnsureCreatedAsync();
        }

        app.MapPost("/ship/{order}", async (int order, string customer, ShopDb db, JobOutbox<ShopDb> outbox) =>
        {
            db.Orders.Add(new Order(order, customer));
            outbox.Schedule(new Shipment(order, customer), after: TimeSpan.Zero, id: $"order-{order}");
            await db.SaveChangesAsync();
        });
    }

    private async Task<WebApplication> StartInstanceAsync()
    {
        var builder = CreateBuilder();
        var timeMachine = builder.Services.AddTimeMachine().AddWorkerMiddleware<Failures>();
        Payments.AddTo(timeMachine);
        Reports.AddTo(timeMachine);
        AddEmails(timeMachine);
        AddScan(timeMachine);
        AddShipping(builder, timeMachine);
        AddConsoleAndHealth(builder);
        Cluster.AddTo(builder.Services);

        var app = builder.Build();
        MapEndpoints(app);
        await MapShippingAsync(app);
        await app.StartAsync();
        await Cluster.ConnectWorkersAsync(app.Services);
        return app;
    }

    /// <summary>Returns a builder with what the guide expects the reader's application to have.</summary>
    private WebApplicationBuilder CreateBuilder()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseTestServer();
        builder.Configuration.AddInMemoryCollection([new("ConnectionStrings:Shop", _db.ConnectionString)]);
        builder.Services.AddRouting().AddLogging().AddSingleton(Mailer).AddSingleton(Failing);
        NamedUsers.AddTo(builder.Services);
        return builder;
    }

    private void AddEmails(TimeMachineBuilder timeMachine)
    {
        timeMachine.AddJobType<JobNotification>(
            (JobNotification dead) => Console.WriteLine($"{dead.JobId} is dead after {dead.AttemptCount} attempts"),
            new() { Name = "alerts" });
        timeMachine.AddJobType<Email>((Email job, Mailer mailer) => mailer.SendAsync(job.To), new()
        {
            Retries = new(10, over: TimeSpan.FromHours(4)),
            Route = RouteSpec.ForWorkers with { OnDead = "alerts" },
        });
    }

    private void AddScan(TimeMachineBuilder timeMachine)
    {
        var nightly = new Recurrence { Cron = "0 2 * * *", Overlap = OverlapPolicy.Skip, ReplaceRetries = true };
        timeMachine.AddJobType<Scan>((Scan job) => Console.WriteLine($"scanning {job.Folder}"), new()
        {
            Exclusive = "library",
            Timeout = Timeout.InfiniteTimeSpan,
            Retries = new(3, over: TimeSpan.FromMinutes(30)),
            Schedule = new(new Scan("books"), nightly),
        });
    }

    private void AddShipping(WebApplicationBuilder builder, TimeMachineBuilder timeMachine)
    {
        timeMachine.AddJobType<Shipment>(
            (Shipment job) => Console.WriteLine($"shipping order {job.Order} to {job.Customer}"),
            new() { Lane = job => job.Customer });

        var connection = builder.Configuration.GetConnectionString("Shop") ?? "Data Source=shop.db";
        builder.Services.AddDbContext<ShopDb>(options => options.UseSqlite(connection));
        timeMachine.AddOutbox<ShopDb>();
    }

    private sealed record Scan(string Folder);

    private sealed class Failures(HashSet<string> failing) : IWorkerMiddleware
    {
        public Task<JobOutcome> InvokeAsync(PulledJob job, NextHandler next, CancellationToken cancellationToken) =>
            failing.Remove(job.Id)
                ? Task.FromResult(JobOutcome.RetryAfter(TimeSpan.FromMinutes(1)))
                : next(job, cancellationToken);
    }
}
