using System.Runtime.CompilerServices;

namespace TimeMachine.Clients.Tests.Workers;

/// <summary>The surroundings of a handler, on the clock of a test server.</summary>
public sealed class HandlerTests
{
    [Theory]
    [InlineData(null)]
    [InlineData(1)]
    public async Task A_postponed_job_continues_from_its_progress_without_a_failure(int? concurrency)
    {
        await using var app = await TestApplication.StartAsync(builder => builder
            .AddRoute("work", RouteSpec.ForWorkers with { AttemptsMax = 1, Concurrency = concurrency })
            .AddJob<Export>("exports", "work").AddHandler<Export, Exporter>()
            .AddWorker("work", new WorkerOptions { Name = "w1" }));
        await app.Jobs.ScheduleAsync(new Export("Ada", PageCount: 3), TimeSpan.Zero, "a");

        await app.Cluster.AdvanceAsync(TimeSpan.FromSeconds(90));
        var waiting = (await app.Jobs.GetAsync<Export>("a"))!.Details;
        await app.Cluster.AdvanceAsync(TimeSpan.FromMinutes(1));

        Assert.Equal([0, 1], waiting.Attempts!.Select(attempt => (attempt.At - waiting.TriggerTime).Minutes));
        Assert.Equal("2", waiting.Progress);
        Assert.Equal(("postponed", "w1"), (waiting.Attempts![^1].Error, waiting.Attempts[^1].Worker));
        Assert.Equal(JobState.Succeeded, (await app.Jobs.GetAsync<Export>("a"))!.Details.State);
    }

    [Fact]
    public async Task Middleware_runs_in_order_and_shares_the_scope_with_typed_and_untyped_handlers()
    {
        var seen = new List<string>();
        await using var app = await TestApplication.StartAsync(builder => builder
            .AddWorkerMiddleware<TenantMiddleware>()
            .AddWorkerMiddleware<Witness>()
            .AddJob<string>("typed", "typed", name => new() { ["tenant"] = name }).AddHandler<string, Greeter>()
            .AddJob<int>("untyped", "untyped", number => new() { ["tenant"] = $"{number}" })
            .AddWorker("typed").AddWorker("untyped", new(), _ => HandleUntypedAsync)
            .Services.AddScoped<Tenant>().AddSingleton(seen));
        await app.Jobs.ScheduleAsync("Ada", TimeSpan.FromSeconds(1));
        await app.Jobs.ScheduleAsync(7, TimeSpan.FromSeconds(2));

        await app.Cluster.AdvanceAsync(TimeSpan.FromSeconds(2));

        Assert.Equal(["before Ada", "typed Ada Ada", "after Ada", "before 7", "untyped 7", "after 7"], seen);

        Task<JobOutcome> HandleUntypedAsync(PulledJob job, CancellationToken token)
        {
            seen.Add($"untyped {job.Services!.GetRequiredService<Tenant>().Name}");
            return Task.FromResult(JobOutcome.Done);
        }
    }

    [Fact]
    public async Task An_attempt_has_the_type_the_causes_and_the_frames_of_its_error()
    {
        var error = new IOException("", new AggregateException("Two.", new FormatException("a"), new OddException()));
        await using var app = await TestApplication.StartAsync(builder => builder
            .AddJob<int>("numbers", "work").AddWorker("work", new(), _ => (_, _) => Fail(error, depth: 20)));
        await app.Jobs.ScheduleAsync(1, TimeSpan.Zero, "a");

        await app.Cluster.AdvanceAsync(TimeSpan.Zero);

        var attempt = (await app.Jobs.GetAsync<int>("a"))!.Details.Attempts![0];
        Assert.Equal(
            "System.IO.IOException; caused by System.AggregateException; caused by System.FormatException: a; "
            + $"caused by {typeof(OddException)}",
            attempt.Message);
        Assert.Equal("System.IO.IOException", attempt.ErrorType);
        Assert.Equal(10, attempt.ErrorStack!.Split('\n').Length);
        Assert.Contains(nameof(Fail), attempt.ErrorStack.Split('\n')[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(" null ", 1)]
    [InlineData("", 1)]
    [InlineData("1 2", 1)]
    [InlineData("1", 1_025)]
    [InlineData("\"\\ud83d\"", 1)]
    [InlineData("{\"\\udc00\":1}", 1)]
    public void An_invalid_progress_is_refused_in_the_handler(string part, int count)
    {
        var context = new AttemptContext();

        Assert.Throws<ArgumentException>(() => context.ReportProgress(string.Concat(Enumerable.Repeat(part, count))));
    }

    [Fact]
    public async Task A_unit_test_calls_a_handler_directly()
    {
        var outcome = await new CancelOrder().HandleAsync(new PaymentTimeout(42), new AttemptContext(), default);

        Assert.Equal(JobOutcome.Done, outcome);
    }

    /// <summary>The frames of a local function are so long that, in a long directory, ten would not fit.</summary>
    [MethodImpl(MethodImplOptions.NoOptimization)]
    private static Task<JobOutcome> Fail(Exception error, int depth) =>
        depth == 0 ? throw error : Fail(error, depth - 1);

    private sealed record Export(string Customer, int PageCount);

    private sealed class Exporter : JobHandler<Export>
    {
        public override async Task<JobOutcome> HandleAsync(Export job, AttemptContext context, CancellationToken token)
        {
            var page = int.Parse(context.Progress ?? "0", provider: null) + 1;
            await ExportPageAsync(job.Customer, page, token);
            context.ReportProgress($"{page}");
            return page < job.PageCount ? JobOutcome.Postpone(TimeSpan.FromMinutes(1)) : JobOutcome.Done;
        }

        private static Task ExportPageAsync(string customer, int page, CancellationToken token) =>
            TextWriter.Null.WriteAsync($"{customer} {page}".AsMemory(), token);
    }

    private sealed class Tenant
    {
        public string? Name { get; set; }
    }

    private sealed class TenantMiddleware(Tenant tenant) : IWorkerMiddleware
    {
        public Task<JobOutcome> InvokeAsync(PulledJob job, NextHandler next, CancellationToken token)
        {
            tenant.Name = job.Tags.GetValueOrDefault("tenant");
            return next(job, token);
        }
    }

    private sealed class Witness(Tenant tenant, List<string> seen) : IWorkerMiddleware
    {
        public async Task<JobOutcome> InvokeAsync(PulledJob job, NextHandler next, CancellationToken token)
        {
            seen.Add($"before {tenant.Name}");
            var result = await next(job, token);
            seen.Add($"after {tenant.Name}");
            return result;
        }
    }

    private sealed class Greeter(Tenant tenant, List<string> seen) : JobHandler<string>
    {
        private readonly string? _tenantAtCreation = tenant.Name;

        public override Task<JobOutcome> HandleAsync(string job, AttemptContext context, CancellationToken token)
        {
            seen.Add($"typed {_tenantAtCreation} {context.Tags["tenant"]}");
            return Task.FromResult(JobOutcome.Done);
        }
    }

    private sealed class OddException : Exception
    {
        public override string Message => throw new NotSupportedException("This error has no text.");
    }
}
