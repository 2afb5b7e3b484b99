using System.Collections.Concurrent;
using System.Collections.ObjectModel;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Clients.Tests.Typed;

/// <summary>The data of a declared schedule, across deployments.</summary>
public sealed class DeclaredJobTests
{
    private const string Hourly = "0 * * * *";

    private static readonly JobTypeOptions<Report> OfReports =
        new() { Name = "report", Schedule = new(new Report(7, Format.Csv), Hourly) };

    [Fact]
    public async Task A_run_with_the_data_of_an_older_version_gets_the_declared_job()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        using var log = new LogLines();
        var inbox = new Inbox();
        await using var older = await DeployAsync(server, builder => builder.AddJobType<OldReport>(
            () => JobOutcome.Postpone(TimeSpan.FromMinutes(10)),
            new() { Name = "report", Schedule = new(new OldReport(7), Hourly) }));
        await server.AdvanceAsync(TimeSpan.FromHours(1));
        await older.GetRequiredService<IJobScheduler>().ScheduleAsync(new OldReport(1), TimeSpan.FromMinutes(1), "a");

        await using var newer = await DeployAsync(server, builder => log.AddTo(
            builder.AddJobType((Report job) => inbox.Enqueue(job), OfReports)));
        await server.AdvanceAsync(TimeSpan.FromMinutes(20));

        Assert.Equal([new Report(7, Format.Csv)], inbox);
        Assert.Single(log, line => line.Contains("gets the job that this application declares"));
        Assert.Equal(JobState.Retrying, (await server.Client.Jobs("report").GetAsync("a"))!.State);
    }

    [Fact]
    public async Task A_schedule_is_stored_with_options_that_are_set_after_it()
    {
        await using var server = await TimeMachineTestServer.StartAsync();

        await using var app = await DeployAsync(server, builder => builder
            .AddJobType(() => { }, OfReports)
            .UseJson(UseLowerCase));

        Assert.Contains("\"csv\"", (await server.Client.Schedules("report").GetAsync("report"))!.Meta);
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_schedule_keeps_its_job_as_it_was_during_the_call(bool isNested, bool hasLaterOptions)
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        var inbox = new Inbox();
        var job = new Survey();

        await using var app = await DeployAsync(server, builder =>
        {
            builder.AddJobType<Survey>(
                (Survey run) => inbox.Enqueue($"{run.Region}{string.Concat(run.Towns)}"), new() { Name = "survey" });
            foreach (var name in (string[])["east", "west"])
            {
                job.Towns.Clear();
                job.Towns.AddRange(isNested ? [name] : []);
                job.Region = isNested ? "" : name;
                builder.AddSchedule(job, Hourly, name);
            }

            _ = hasLaterOptions ? builder.UseJson(UseLowerCase) : builder;
        });
        await server.AdvanceAsync(TimeSpan.FromHours(1));

        Assert.Equal(["east", "west"], inbox.Cast<string>().Order());
        Assert.Equal(hasLaterOptions, (await server.Client.Schedules("survey").GetAsync("east"))!.Meta.Contains("pdf"));
    }

    [Fact]
    public async Task A_schedule_keeps_the_inner_object_of_a_record_as_it_was_during_the_call()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        var job = new Tour(["Oslo"]);

        await using var app = await DeployAsync(server, builder =>
        {
            builder.AddJobType<Tour>(() => { }, new() { Name = "tour", Schedule = new(job, Hourly) });
            job.Towns.Clear();
        });

        Assert.Contains("Oslo", (await server.Client.Schedules("tour").GetAsync("tour"))!.Meta);
    }

    [Theory]
    [InlineData(typeof(Report), true)]
    [InlineData(typeof(Invoice), true)]
    [InlineData(typeof(Tour), false)]
    [InlineData(typeof(LongTour), false)]
    [InlineData(typeof(Leg), false)]
    [InlineData(typeof(Counter), false)]
    [InlineData(typeof(int[]), false)]
    public void Only_a_job_that_cannot_change_needs_no_copy(Type job, bool isImmutable) =>
        Assert.Equal(isImmutable, ShallowCopy.IsNeedless(job));

    [Fact]
    public async Task The_registration_of_an_immutable_job_builds_no_contract()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        var contracts = new ConcurrentBag<Type>();
        var resolver = new DefaultJsonTypeInfoResolver { Modifiers = { contract => contracts.Add(contract.Type) } };

        await using var app = await DeployAsync(server, builder =>
        {
            builder.UseJson(json => json.TypeInfoResolver = resolver).AddJobType(() => { }, OfReports);
            Assert.Empty(contracts);
        });

        Assert.Contains(typeof(Report), contracts);
    }

    [Fact]
    public async Task A_schedule_keeps_a_value_that_only_later_options_can_store()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        var job = new Tally { Count = 1 };

        await using var app = await DeployAsync(server, builder =>
        {
            builder.AddJobType<Tally>(() => { }, new() { Name = "tally" }).AddSchedule(job, Hourly, "first");
            job.Count = 2;
            builder.UseJson(json => json.IncludeFields = true);
        });

        Assert.Contains("\"count\":1", (await server.Client.Schedules("tally").GetAsync("first"))!.Meta);
    }

    [Fact]
    public async Task A_changed_job_that_later_options_cannot_restore_is_refused()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        var job = new Tally { Count = 1 };

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => DeployAsync(server, builder =>
        {
            builder.AddJobType<Tally>(() => { }, new() { Name = "tally" }).AddSchedule(job, Hourly, "first");
            job.Towns.Add("Oslo");
            builder.UseJson(json => json.IncludeFields = true);
        }));

        Assert.Contains("Call UseJson before AddSchedule", refusal.Message);
    }

    [Fact]
    public async Task A_schedule_whose_job_cannot_be_read_is_not_declared()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        var options = new JobTypeOptions<Digest> { Schedule = new(new Digest(new(["ada"])), Hourly) };

        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => DeployAsync(server, builder => builder.AddJobType(() => { }, options)));

        Assert.Contains("cannot be read as a Digest", refusal.Message);
    }

    private static void UseLowerCase(JsonSerializerOptions json) =>
        json.Converters.Add(new JsonStringEnumConverter(JsonNamingPolicy.CamelCase));

    private static async Task<ServiceProvider> DeployAsync(
        TimeMachineTestServer server, Action<TimeMachineBuilder> configure)
    {
        var services = new ServiceCollection().AddLogging();
        configure(services.AddTimeMachine(static _ => { }));
        server.AddTo(services);
        var provider = services.BuildServiceProvider();
        await server.ConnectWorkersAsync(provider);
        return provider;
    }

    private enum Format
    {
        Pdf,
        Csv,
    }

    private sealed class Survey
    {
        public string Region { get; set; } = "";

        public List<string> Towns { get; init; } = [];

        public Format Format { get; init; }
    }

    private sealed class Tally
    {
        public int Count;

        public List<string> Towns { get; init; } = [];
    }

    private sealed class Counter
    {
        public int Count { get; set; }
    }

    private record Tour(List<string> Towns);

    private sealed record LongTour(int Days) : Tour([]);

    private sealed record Leg(KeyValuePair<int, List<string>> Stop);

    private sealed record Invoice(string Customer, Guid Id, decimal? Amount, DateTimeOffset Date);

    private sealed record OldReport(int Days);

    private sealed record Report(int Days, Format Format);

    private sealed record Digest(ReadOnlyCollection<string> To);
}
