using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using TimeMachine.Client;
using TimeMachine.EntityFrameworkCore;
using static TimeMachine.BenchmarkCaller.Sample;

namespace TimeMachine.BenchmarkCaller;

/// <summary>An application with one job type, whose options depend on the operation.</summary>
internal sealed class ClientCalls(Sample sample, IHost host, SemaphoreSlim handled) : IProduct
{
    private const string Route = "work";
    private const string Tag = "customer";
    private const int FillJobs = 2_000;
    private const int FillCallers = 256;

    private readonly IJobScheduler _jobs = host.Services.GetRequiredService<IJobScheduler>();
    private readonly RoutesClient _routes = host.Services.GetRequiredService<TimeMachineClient>().Routes();

    public static async Task<ClientCalls> StartAsync(Sample sample, string key, string[] addresses, bool usesGateways)
    {
        var handled = new SemaphoreSlim(0);
        var builder = Host.CreateEmptyApplicationBuilder(null);
        var timeMachine = builder.Services.AddTimeMachine(options => options.Database = sample.Database)
            .AddJobType((Work _) => { handled.Release(); }, OptionsOf(sample.Operation));
        if (usesGateways)
        {
            builder.UseOrleansClient(client => Grains.Interfaces.ClientKeyExtensions.UseApiKey(client, key)
                .UseStaticClustering([.. addresses.Select(IPEndPoint.Parse)])
                .Configure<ClusterOptions>(static ids => (ids.ClusterId, ids.ServiceId) = ("chaos", "timemachine")));
            timeMachine.UseOrleansGateways();
        }
        else
        {
            builder.Services.Configure<TimeMachineOptions>(options =>
            {
                options.ApiKey = key;
                Array.ForEach(addresses, options.Urls.Add);
            });
        }

        if (sample.Operation.StartsWith("outbox", StringComparison.Ordinal))
        {
            await Shop.AddToAsync(builder.Services, timeMachine, sample);
        }

        var host = builder.Build();
        await host.StartAsync();
        return new ClientCalls(sample, host, handled);
    }

    public async Task<Operation> PrepareAsync()
    {
        // The first job proves that the route is declared, and that the worker waits.
        await _jobs.ScheduleAsync(JobOf(-CustomerJobs), TimeSpan.Zero);
        await handled.WaitAsync();
        return sample.Operation switch
        {
            "schedule" => Operation.Of(n => _jobs.ScheduleAsync(JobOf(n), Later(), IdOf(n))),
            "batch" or "batch-lane" => Operation.Of(n => StoreAsync(n * BatchJobs, BatchJobs, Later), BatchJobs),
            "repeat" => Operation.Of(RepeatAsync),
            "enqueue" => await PausedAsync(Operation.Expecting(true, n => _jobs.EnqueueAsync(JobOf(n), IdOf(n)))),
            "to-handler" => UntilHandled(n => _jobs.EnqueueAsync(JobOf(n), IdOf(n))),
            "outbox-save" => Operation.Of(n => SaveAsync(n, 1, TimeSpan.FromDays(1))),
            "outbox-to-handler" => UntilHandled(n => SaveAsync(n, 1, TimeSpan.Zero)),
            "outbox-relay" or "outbox-relay-100-lanes" => await PrepareRelayAsync(),
            var name when name.StartsWith("backlog", StringComparison.Ordinal) => await PrepareBacklogAsync(),
            _ => await PrepareStoredAsync(),
        };
    }

    public async ValueTask DisposeAsync()
    {
        await host.StopAsync();
        host.Dispose();
        handled.Dispose();
    }

    private static JobTypeOptions<Work> OptionsOf(string operation)
    {
        var options = new JobTypeOptions<Work> { Name = Route };
        return operation switch
        {
            "backlog-lane" or "batch-lane" => options with { Lane = static _ => "lane" },
            "outbox-relay-100-lanes" => options with { Lane = static job => $"lane-{job.Number % 100}" },
            "backlog-concurrency-4" => options with { Route = RouteSpec.ForWorkers with { Concurrency = 4 } },
            "backlog-exclusive" => options with { Exclusive = "group" },
            "backlog-1-slot" => options with { Worker = new() { Slots = 1 } },
            "backlog-4-slots" => options with { Worker = new() { Slots = 4 } },
            "backlog-256-slots" => options with { Worker = new() { Slots = 256 } },
            "count" => options with { Tags = static _ => new() { [Tag] = CustomerOf(0) } },
            "search" or "cancel-all" or "cancel-all-beside-schedules" =>
                options with { Tags = static job => new() { [Tag] = CustomerOf(job.Number) } },
            _ => options,
        };
    }

    private static JobSearch JobsOf(int customer) => JobSearch.ByTag(Tag, CustomerOf(customer * CustomerJobs));

    private async Task<Operation> PrepareStoredAsync()
    {
        var isByCustomer = sample.Operation is "search" or "cancel-all" or "cancel-all-beside-schedules";
        await FillAsync(sample.Count * (isByCustomer ? CustomerJobs : 1), Later);
        if (sample.Operation == "cancel-all-beside-schedules")
        {
            var callers = new ParallelOptions { MaxDegreeOfParallelism = FillCallers };
            var first = sample.Count * CustomerJobs;
            await Parallel.ForAsync(first, first + Schedules, callers, async (n, _) => await RepeatAsync(n));
        }

        return sample.Operation switch
        {
            "get" => Operation.Expecting(true, async n => await _jobs.GetAsync<Work>(IdOf(n)) is not null),
            "move" => Operation.Of(n => _jobs.MoveAsync<Work>(IdOf(n), Later())),
            "cancel" => Operation.Expecting(CancelOutcome.Won, n => _jobs.CancelAsync<Work>(IdOf(n))),
            "set" => Operation.Of(n => _jobs.SetAsync(JobOf(n), Later(), IdOf(n))),
            "debounce" => Operation.Of(n => _jobs.DebounceAsync(JobOf(n), TimeSpan.FromDays(1), IdOf(n))),
            "first-page" => Operation.Expecting(
                PageJobs, async _ => await _jobs.ListAsync<Work>().Take(PageJobs).CountAsync()),
            "search" => Operation.Expecting(
                CustomerJobs, async n => await _jobs.SearchAsync<Work>(JobsOf(n)).CountAsync()),
            "count" => Operation.Expecting(
                true, async _ => (await _jobs.CountAsync<Work>(JobsOf(0))).Total >= sample.Count),
            "cancel-all" or "cancel-all-beside-schedules" => Operation.Expecting<long?>(
                CustomerJobs, async n => (await _jobs.CancelAllAsync(Tag, CustomerOf(n * CustomerJobs))).Changed),
            _ => throw new InvalidOperationException($"Unknown operation: {sample.Operation}"),
        };
    }

    private async Task<Operation> PrepareBacklogAsync()
    {
        await _routes.PauseAsync(Route);
        await FillAsync(sample.Count, static () => DateTimeOffset.UtcNow);
        return Operation.Backlog(() => _routes.ResumeAsync(Route), handled);
    }

    private async Task<Operation> PrepareRelayAsync()
    {
        await SaveAsync(0, sample.Count, TimeSpan.FromDays(1));
        var relay = host.Services.GetRequiredService<OutboxRelay<Shop>>();
        return new Operation(_ => relay.FlushAsync());
    }

    private async Task<Operation> PausedAsync(Operation operation)
    {
        await _routes.PauseAsync(Route);
        return operation;
    }

    private Operation UntilHandled(Func<int, Task> create) => Operation.Of(async number =>
    {
        await create(number);
        await handled.WaitAsync();
    });

    private Work JobOf(int number) => new(number, sample.Text);

    private Task RepeatAsync(int number) => _jobs.RepeatAsync(
        JobOf(number), new Recurrence { Cron = "0 3 1 7 *", TimeZone = "UTC" }, $"schedule-{number % Schedules}");

    private async Task FillAsync(int count, Func<DateTimeOffset> due)
    {
        for (var first = 0; first < count; first += FillJobs)
        {
            await StoreAsync(first, Math.Min(FillJobs, count - first), due);
        }
    }

    private Task<IReadOnlyList<JobChange>> StoreAsync(int first, int count, Func<DateTimeOffset> due) =>
        _jobs.ScheduleManyAsync(Enumerable.Range(first, count).Select(n => new NewJob<Work>(JobOf(n), due(), IdOf(n))));

    private async Task SaveAsync(int first, int count, TimeSpan after)
    {
        await using var scope = host.Services.CreateAsyncScope();
        var outbox = scope.ServiceProvider.GetRequiredService<JobOutbox<Shop>>();
        foreach (var number in Enumerable.Range(first, count))
        {
            outbox.Schedule(JobOf(number), after, IdOf(number));
        }

        await scope.ServiceProvider.GetRequiredService<Shop>().SaveChangesAsync();
    }

    internal sealed record Work(int Number, string Text);
}
