using System.Collections.Concurrent;
using System.Text;
using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Configuration;
using Shop;
using TimeMachine.Client;
using IRestGrain = TimeMachine.Grains.Interfaces.IRestGrain;
using RestMessage = TimeMachine.Grains.Interfaces.RestMessage;
using RestReply = TimeMachine.Grains.Interfaces.RestReply;

namespace TimeMachine.Silo.Tests.OrleansClient;

/// <summary>Job types and workers whose requests go through the gateways.</summary>
[Extended]
[Collection(GatewayGroup.Name)]
public sealed class GatewayWorkerTests(GatewayCluster cluster)
{
    private static readonly TimeSpan Patience = GatewayApplication.Patience;
    private static readonly JobSpec Due = new() { Route = "work", Delay = TimeSpan.Zero, Meta = "1" };

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_job_type_runs_on_a_node_whose_port_serves_no_REST()
    {
        await using var app = new GatewayApplication(cluster.Gateways[..1]);
        app.TimeMachine.AddInvoices();
        await app.StartAsync();

        await app.Jobs.ScheduleAsync(new Invoice(7), TimeSpan.Zero, "a/b %2F é", Token);

        await WaitForEndAsync(app, "a/b %2F é");
        var (status, _) = await cluster.Nodes.Nodes[0].Probe.GetAsync($"/route/{app.Database}");
        Assert.Equal(System.Net.HttpStatusCode.NotFound, status);
    }

    [Fact]
    public async Task A_handler_that_outlasts_its_first_lease_runs_once()
    {
        var lease = TimeSpan.FromSeconds(1);
        await using var app = new GatewayApplication(cluster.Gateways);
        var runs = new ConcurrentQueue<Invoice>();
        app.TimeMachine.AddJobType<Invoice>(
            async (Invoice job, CancellationToken stop) =>
            {
                runs.Enqueue(job);
                using var work = new PeriodicTimer(3 * lease);
                await work.WaitForNextTickAsync(stop);
            },
            new() { Route = RouteSpec.ForWorkers with { Lease = lease } });
        await app.StartAsync();

        // A stalled machine loses a lease by right. Without renewals, each job would lose it.
        for (var poll = new Poll(); ; await poll.PauseAsync("Each job has lost its lease."))
        {
            runs.Clear();
            var created = await app.Jobs.ScheduleAsync(new Invoice(7), TimeSpan.Zero, id: null, Token);
            if (await WaitForEndAsync(app, created.Id) is { AttemptCount: 1 } && runs.Count == 1)
            {
                return;
            }
        }
    }

    [Fact]
    public async Task A_cancel_stops_a_running_handler()
    {
        var events = Channel.CreateUnbounded<JobStopReason>();
        await using var app = new GatewayApplication(cluster.Gateways);
        app.TimeMachine.AddWorker("work", new() { Renewal = TimeSpan.FromSeconds(3) }, _ => async (job, stop) =>
        {
            events.Writer.TryWrite(job.StopReason);
            await new TaskCompletionSource().Task.WaitAsync(stop)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            events.Writer.TryWrite(job.StopReason);
            return JobOutcome.Done;
        });
        await app.StartAsync();
        await PutRouteAsync(app);
        var jobs = app.Client.Jobs("orders");

        // On a stalled machine, the loss of the lease may come first.
        for (var poll = new Poll(); ; await poll.PauseAsync("No handler has learned of its cancel."))
        {
            var created = await jobs.CreateAsync(Due, options: null, Token);
            await events.Reader.ReadAsync(Token).AsTask().WaitAsync(Patience, Token);
            await jobs.CancelAsync(created.Id, options: null, Token);
            if (await events.Reader.ReadAsync(Token).AsTask().WaitAsync(Patience, Token) == JobStopReason.Cancelled)
            {
                return;
            }
        }
    }

    [Fact]
    public async Task A_job_whose_response_is_lost_is_scheduled_once()
    {
        await using var app = new GatewayApplication(cluster.Gateways);
        await app.StartAsync();
        await PutRouteAsync(app);
        var createdCount = 0;
        app.Try = async call =>
        {
            await call.Invoke();
            if (call.Result is RestReply { Status: < 300 }
                && MessageOf(call) is { Method: "POST", Target: var target }
                && target.StartsWith("/job/", StringComparison.Ordinal) && ++createdCount == 1)
            {
                throw new TimeoutException();
            }
        };
        var jobs = app.Client.Jobs("orders");

        var created = await jobs.CreateAsync(Due, options: null, Token);

        Assert.Equal(2, createdCount);
        Assert.Equal(created.Id, Assert.Single(await jobs.ListAsync(filter: null, Token).ToListAsync(Token)).Id);
    }

    [Fact]
    public async Task Calls_and_workers_continue_when_two_gateways_are_lost()
    {
        await using var app = new GatewayApplication(cluster.Gateways);
        app.TimeMachine.AddInvoices();
        await app.StartAsync();
        await app.Jobs.ScheduleAsync(new Invoice(1), TimeSpan.Zero, "before", Token);
        await WaitForEndAsync(app, "before");

        app.Lose(cluster.Gateways[..2]);

        var read = await Grains.Interfaces.JobsExtensions.Jobs(app.Grains, app.Database, "invoice").GetAsync("before");
        Assert.Null(read.Error);
        await app.Jobs.ScheduleAsync(new Invoice(2), TimeSpan.Zero, "after", Token);
        await WaitForEndAsync(app, "after");
    }

    [Fact]
    public async Task A_long_poll_is_repeated_as_soon_as_a_gateway_is_lost()
    {
        await using var app = new GatewayApplication(cluster.Gateways);
        await app.StartAsync();
        await PutRouteAsync(app);
        var sent = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        app.Try = call => IsPull(call) && sent.TrySetResult() ? new TaskCompletionSource().Task : call.Invoke();
        var pull = app.Client.SendAsync(PullOf(app, waitMs: 0), Token);
        await sent.Task.WaitAsync(Patience, Token);

        app.Lose();

        Assert.Equal(200, (await pull.WaitAsync(Patience, Token)).Status);
    }

    [Fact]
    public async Task A_canceled_pull_ends_on_the_node()
    {
        await using var app = new GatewayApplication(cluster.Gateways);
        app.TimeMachine.Services.Configure<ClientMessagingOptions>(
            static options => options.WaitForCancellationAcknowledgement = true);
        await app.StartAsync();
        await PutRouteAsync(app);
        var grain = app.Grains.GetGrain<IRestGrain>("0");

        // A stalled node may end the shorter pull first by right.
        for (var poll = new Poll(); ; await poll.PauseAsync("Each canceled pull has waited until its end."))
        {
            using var stop = new CancellationTokenSource();
            var (shorter, canceled) = (PullAsync(waitMs: 10_000, Token), PullAsync(waitMs: 20_000, stop.Token));

            // This reply follows both pulls on their connection, so they have arrived.
            var probe = await PullAsync(waitMs: 0, Token);
            await stop.CancelAsync();
            if (await Task.WhenAny(shorter, canceled) == canceled && probe.Status == 200)
            {
                return;
            }
        }

        Task<RestReply> PullAsync(int waitMs, CancellationToken token)
        {
            var pull = PullOf(app, waitMs);
            var headers = new Dictionary<string, string> { ["Content-Type"] = "application/json" };
            return grain.SendAsync(new("POST", pull.Path, headers, Encoding.UTF8.GetBytes(pull.Json!)), token);
        }
    }

    [Fact]
    public async Task A_worker_whose_key_lacks_the_scope_is_refused()
    {
        await using var app = new GatewayApplication(cluster.Gateways, GatewayCluster.ReaderKey) { Database = "shop" };
        await app.StartAsync();

        var refusal = await Assert.ThrowsAsync<TimeMachineException>(() => app.Client.Worker("work")
            .RunAsync(static (_, _) => Task.FromResult(JobOutcome.Done), Token).WaitAsync(Patience, Token));

        Assert.Equal("E025", refusal.Code);
        Assert.Null(await app.Client.Jobs("orders").GetAsync("order-7", Token));
        var other = await Assert.ThrowsAsync<TimeMachineException>(
            () => app.Client.Jobs("orders", database: "bank").GetAsync("order-7", Token));
        Assert.Equal("E025", other.Code);
    }

    private static RestMessage? MessageOf(IOutgoingGrainCallContext call) =>
        call.Request.GetArgumentCount() > 0 ? call.Request.GetArgument(0) as RestMessage : null;

    private static bool IsPull(IOutgoingGrainCallContext call) =>
        MessageOf(call)?.Target.EndsWith("/pull", StringComparison.Ordinal) == true;

    private static async Task PutRouteAsync(GatewayApplication app) =>
        await app.Client.Routes().PutAsync("work", RouteSpec.ForWorkers with { Lease = TimeSpan.FromSeconds(2) });

    private static RestRequest PullOf(GatewayApplication app, int waitMs) =>
        new(HttpMethod.Post, $"/route/{app.Database}/work/pull", $$"""{"max":1,"wait_ms":{{waitMs}}}""");

    private static async Task<Job> WaitForEndAsync(GatewayApplication app, string id)
    {
        for (var poll = new Poll(); ; await poll.PauseAsync($"The job {id} has not succeeded."))
        {
            if (await app.Client.Jobs("invoice").GetAsync(id) is { State: JobState.Succeeded } job)
            {
                return job;
            }
        }
    }
}
