using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace TimeMachine.Clients.Tests.Workers;

/// <summary>The spans, metrics and log scope of a worker. Listeners are global, so they heed only this test.</summary>
public sealed class TelemetryTests : IDisposable
{
    private readonly AsyncLocal<bool> _isOurs = new();
    private readonly ConcurrentQueue<Activity> _spans = new();
    private readonly ActivityListener _listener;

    public TelemetryTests()
    {
        _listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name is JobWorker.TelemetryName or "System.Net.Http",
            Sample = (ref options) => _isOurs.Value && IsSampled(options.Parent)
                ? ActivitySamplingResult.AllDataAndRecorded
                : ActivitySamplingResult.None,
            ActivityStopped = span =>
            {
                // A listener also gets the spans that the listener of another test has sampled.
                if (_isOurs.Value)
                {
                    _spans.Enqueue(span);
                }
            },
        };
        ActivitySource.AddActivityListener(_listener);
    }

    public void Dispose() => _listener.Dispose();

    [Fact]
    public async Task A_failed_job_has_a_span_with_the_attributes_of_messaging_and_its_exception()
    {
        await using var app = await StartAsync(() => throw new IOException("No paper."));
        _isOurs.Value = true;

        await app.Cluster.AdvanceAsync(TimeSpan.Zero);

        var span = Assert.Single(_spans);
        Assert.Equal(("process work", ActivityKind.Consumer), (span.DisplayName, span.Kind));
        Assert.Equal((ActivityStatusCode.Error, "exception"), (span.Status, Assert.Single(span.Events).Name));
        Assert.Equal("work", span.GetTagItem("messaging.destination.name"));
        Assert.Equal("a", span.GetTagItem("timemachine.job.id"));
        Assert.Equal("System.IO.IOException", span.GetTagItem("error.type"));
    }

    [Fact]
    public async Task Only_the_span_of_a_traced_job_links_to_the_span_that_created_the_job()
    {
        await using var app = await StartAsync(() => { });
        using var creator = new Activity("create") { ActivityTraceFlags = ActivityTraceFlags.Recorded };
        creator.Start();
        await app.Jobs.ScheduleAsync(2, TimeSpan.Zero, "traced");
        creator.Stop();
        _isOurs.Value = true;

        await app.Cluster.AdvanceAsync(TimeSpan.Zero);

        var spans = _spans.ToDictionary(span => $"{span.GetTagItem("timemachine.job.id")}");
        var link = Assert.Single(spans["traced"].Links).Context;
        Assert.Equal((creator.TraceId, spans["traced"].ParentSpanId), (link.TraceId, link.SpanId));
        Assert.Empty(spans["a"].Links);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_job_without_a_trace_keeps_that_of_its_span_if_it_has_one(bool hasSpan)
    {
        await using var app = await StartAsync(() => { });
        _isOurs.Value = hasSpan;

        await app.Cluster.AdvanceAsync(TimeSpan.Zero);

        var expected = hasSpan ? Assert.Single(_spans).TraceId.ToHexString() : null;
        var attempt = (await app.Jobs.GetAsync<int>("a"))!.Details.LastAttempt!;
        Assert.Equal((expected, new WorkerOptions().Name), (attempt.TraceId, attempt.Worker));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_report_has_a_trace_only_if_the_cluster_lacks_it(bool isOfJob)
    {
        var trace = ActivityTraceId.CreateFromString(new string('a', 32));
        var job = new PulledJob
        {
            Collection = "numbers",
            Id = "a",
            Meta = "1",
            WebhookId = "w",
            Attempt = 1,
            Fence = 1,
            TriggerTime = default,
            Timeout = default,
            Lease = "l",
            FirstLease = default,
            TraceParent = isOfJob ? $"00-{trace}-{1:x16}-01" : null,
        };
        var held = new HeldJob(job, pulledAt: default, log: null!);

        held.NoteTrace(trace);

        var body = SettleBody.Of([(held, new Settlement(job.Lease, Settlement.Done))], "one");
        Assert.Equal(isOfJob ? null : $"{trace}", body.Jobs[0].TraceId);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_pull_makes_no_span_although_other_requests_do(bool hasOwnHandler)
    {
        await using var cluster = await TimeMachineTestServer.StartAsync();
        using var handler = hasOwnHandler ? new SocketsHttpHandler() : null;
        using var client = new TimeMachineClient(
            new() { Urls = { cluster.Url }, Handler = handler, TryTimeout = TimeSpan.FromMinutes(5) });
        _isOurs.Value = true;

        await client.Routes().PutAsync("work", RouteSpec.ForWorkers);
        await client.Worker("work").RunOneAsync((_, _) => Task.FromResult(JobOutcome.Done), default);

        Assert.Equal("PUT", Assert.Single(_spans).DisplayName);
    }

    [Fact]
    public async Task A_job_is_counted_and_timed_by_the_meter_of_its_application()
    {
        await using var app = await StartAsync(() => { });
        var seen = new ConcurrentQueue<string>();
        using var meters = new MeterListener();
        meters.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Scope == app.Services.GetRequiredService<IMeterFactory>())
            {
                listener.EnableMeasurementEvents(instrument);
            }
        };
        meters.SetMeasurementEventCallback<long>((of, value, _, _) => seen.Enqueue($"{of.Name} {value}"));
        meters.SetMeasurementEventCallback<double>((of, _, tags, _) => seen.Enqueue($"{of.Name} {tags[^1]}"));
        meters.Start();

        await app.Cluster.AdvanceAsync(TimeSpan.Zero);

        string[] expected =
        [
            "messaging.client.consumed.messages 1", "timemachine.worker.running 1", "timemachine.worker.running -1",
            "messaging.process.duration [timemachine.job.outcome, done]",
        ];
        Assert.Equal(expected, seen);
    }

    [Fact]
    public async Task A_handler_logs_within_a_scope_that_names_its_job()
    {
        using var log = new ScopeReader();
        var scopes = new List<object?>();
        await using var app = await StartAsync(() => log.Scopes!.ForEachScope((one, all) => all.Add(one), scopes), log);

        await app.Cluster.AdvanceAsync(TimeSpan.Zero);

        Assert.Equal("Job numbers/a, attempt 1, route work", $"{Assert.Single(scopes)}");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_listener_that_throws_does_not_change_the_outcome(bool throwsAtStart)
    {
        await using var app = await StartAsync(() => { });
        _listener.ActivityStarted = span => Assert.False(_isOurs.Value && throwsAtStart && IsOfJob(span));
        _listener.ActivityStopped = span => Assert.False(_isOurs.Value && IsOfJob(span));
        _isOurs.Value = true;

        await app.Cluster.AdvanceAsync(TimeSpan.Zero);

        Assert.Equal(JobState.Succeeded, (await app.Jobs.GetAsync<int>("a"))!.Details.State);

        static bool IsOfJob(Activity span) => span.Kind == ActivityKind.Consumer;
    }

    /// <summary>Decides as OpenTelemetry does by default.</summary>
    private static bool IsSampled(ActivityContext parent) =>
        parent == default || parent.TraceFlags.HasFlag(ActivityTraceFlags.Recorded);

    private static async Task<TestApplication> StartAsync(Action handle, ILoggerProvider? log = null)
    {
        var app = await TestApplication.StartAsync(builder => builder
            .AddJob<int>("numbers", "work").AddWorker("work", new(), _ => HandleAsync)
            .Services.AddSingleton(log ?? NullLoggerProvider.Instance));
        await app.Jobs.ScheduleAsync(1, TimeSpan.Zero, "a");
        return app;

        Task<JobOutcome> HandleAsync(PulledJob job, CancellationToken token)
        {
            handle();
            return Task.FromResult(JobOutcome.Done);
        }
    }

    private sealed class ScopeReader : ILoggerProvider, ISupportExternalScope
    {
        public IExternalScopeProvider? Scopes { get; private set; }

        public void SetScopeProvider(IExternalScopeProvider scopeProvider) => Scopes = scopeProvider;

        public ILogger CreateLogger(string categoryName) => NullLogger.Instance;

        public void Dispose() => Scopes = null;
    }
}
