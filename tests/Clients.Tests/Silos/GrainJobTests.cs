using System.Collections.ObjectModel;
using System.Diagnostics;
using Orleans.Serialization;
using TimeMachine.Clients.Tests.Typed;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

/// <summary>The jobs of grains have what other jobs have.</summary>
public sealed class GrainJobTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Fact]
    public async Task A_job_has_its_own_route_tags_middleware_outcome_and_trace()
    {
        using var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == JobWorker.TelemetryName,
            Sample = (ref _) => ActivitySamplingResult.AllData,
        };
        ActivitySource.AddActivityListener(listener);
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var silo = await ParcelSilo.StartAsync(server, "shop", builder => builder
            .AddRoute("exports", RouteSpec.ForWorkers with { Concurrency = 4 })
            .AddGrainJob<Export>("exports", new() { Route = "exports", Tags = job => new() { ["tenant"] = "ada" } })
            .AddWorkerMiddleware<TenantFlow>());
        var job = silo.Grains.GetGrain<IExportGrain>(1).JobFor(new Export(2));
        var request = new Activity("request").Start();
        await silo.Jobs.ScheduleAsync(job, Hour, "a");
        request.Dispose();

        await server.AdvanceAsync(2 * Hour);

        var stored = (await silo.Jobs.GetAsync<GrainJob<Export>>("a"))!.Details;
        Assert.Equal(("exports", JobState.Dead), (stored.Route, stored.State));
        Assert.Equal(("postponed", "no paper"), (stored.Attempts![0].Error, stored.Attempts[1].Message));
        Assert.Equal([$"ada ada {request.TraceId}", $"ada ada {request.TraceId}"], silo.Inbox);
    }

    [Fact]
    public async Task A_job_type_calls_an_ordinary_grain()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var silo = await ParcelSilo.StartAsync(server, "shop", timeMachine =>
        {
            timeMachine.AddJobType((OfferEnd job, IGrainFactory grains) =>
                grains.GetGrain<IOffer>(job.Offer).CloseAsync());
        });
        await silo.Jobs.ScheduleAsync(new OfferEnd(42), Hour);

        await server.AdvanceAsync(Hour);

        Assert.Equal([42L], silo.Inbox);
    }

    [Fact]
    public void Each_outcome_passes_between_silos()
    {
        using var services = new ServiceCollection().AddSerializer().BuildServiceProvider();
        var serializer = services.GetRequiredService<Serializer>();
        JobOutcome[] outcomes =
        [
            JobOutcome.Done, JobOutcome.Never.Because("a"), JobOutcome.Decline, JobOutcome.Postpone(Hour),
            JobOutcome.RetryAfter(Hour).Because("b"),
        ];

        var copies = outcomes.Select(outcome => serializer.SerializeToArray<object>(outcome))
            .Select(bytes => serializer.Deserialize<object>(bytes));

        Assert.Equal(outcomes.Select(outcome => $"{outcome}"), copies.Select(copy => $"{copy}"));
    }

    [Theory]
    [InlineData(null)]
    [InlineData("shop")]
    public async Task A_process_without_Orleans_schedules_a_job_with_all_its_members(string? serviceId)
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var silo = await ParcelSilo.StartAsync(
            server, "shop", builder => builder.AddGrainJob<WithField<int>>("fields"));
        var services = new ServiceCollection();
        services.AddTimeMachine(_ => { }).AddGrainJob<WithField<int>>("fields", new() { ServiceId = serviceId });
        server.AddTo(services);
        await using var web = services.BuildServiceProvider(new ServiceProviderOptions { ValidateOnBuild = true });
        var job = silo.JobOf(new WithField<int> { Value = 42 });

        await web.GetRequiredService<IJobScheduler>().ScheduleAsync(job, Hour);
        await server.AdvanceAsync(Hour);

        Assert.Equal(42, Assert.IsType<WithField<int>>(Assert.Single(silo.Inbox)).Value);
    }

    [Fact]
    public async Task Data_that_is_no_JSON_arrives_and_a_large_job_stays_within_its_limit()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var silo = await ParcelSilo.StartAsync(
            server, "shop", builder => builder.AddGrainJob<double>("numbers").AddGrainJob<string[]>("texts"));
        string[] texts = ["shared", "shared", new('a', 200_000)];

        await silo.Jobs.ScheduleAsync(silo.JobOf(double.NaN), Hour);
        await silo.Jobs.ScheduleAsync(silo.JobOf(texts), 2 * Hour);
        await server.AdvanceAsync(2 * Hour);

        Assert.Equal([double.NaN, texts], silo.Inbox);
    }

    [Fact]
    public async Task A_large_job_whose_JSON_cannot_be_read_arrives()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var silo = await ParcelSilo.StartAsync(
            server, "shop", builder => builder.AddGrainJob<ReadOnlyCollection<string>>("texts"));
        var texts = new ReadOnlyCollection<string>([new('a', 150_000)]);

        await silo.Jobs.ScheduleAsync(silo.JobOf(texts), Hour);
        await server.AdvanceAsync(Hour);

        Assert.Equal([texts], silo.Inbox);
    }

    private sealed class TenantFlow : IWorkerMiddleware
    {
        public async Task<JobOutcome> InvokeAsync(PulledJob job, NextHandler next, CancellationToken token)
        {
            RequestContext.Set("tenant", job.Tags["tenant"]);
            return await next(job, token);
        }
    }
}
