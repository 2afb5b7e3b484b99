using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using TimeMachine.Clients.Tests.Typed;
using TimeMachine.EntityFrameworkCore;

namespace TimeMachine.Clients.Tests.Options;

/// <summary>Each option meets each way of scheduling on the test server. The job that reaches its handler has the
/// option, or the caller is told.</summary>
public sealed class OptionTableTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);
    private static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly NewJobOptions Plain = new() { Id = "a", After = Hour };

    /// <summary>A schedule in a lane has that lane's key as its id.</summary>
    private static readonly NewJobOptions OfAda = Plain with { Id = "ada" };
    private static readonly Dictionary<string, string> Tags = new() { ["customer"] = "ada" };

    /// <summary>The options of one call have the names of the properties of <see cref="NewJobOptions"/>.</summary>
    private static readonly Option[] OfCalls =
    [
        new("Id", job => job.Id.Contains("chosen", StringComparison.Ordinal)) { Call = Plain with { Id = "chosen" } },
        new("After", job => job.TriggerTime == Start + (2 * Hour)) { Call = Plain with { After = 2 * Hour } },
        new("At", job => job.TriggerTime == Start + (3 * Hour)) { Call = new() { Id = "a", At = Start + (3 * Hour) } },
        new("Tags", HasTag) { Call = Plain with { Tags = Tags } },
        new("Lane", job => job.Lane is { Key: "bob", Concurrency: 2 })
        {
            Call = Plain with { Lane = new("bob") { Concurrency = 2 } },
        },
        new("Mode", job => job.Mode == DeliveryMode.AtMostOnce)
        {
            Call = Plain with { Mode = DeliveryMode.AtMostOnce },
        },
        new("ExpireAfter", job => job.ExpireAfter == Hour) { Call = Plain with { ExpireAfter = Hour } },
    ];

    /// <summary>The options of a type have the names of the builder's methods.</summary>
    private static readonly Option[] OfTypes =
    [
        new("AddJob", HasTag) { TagsOf = _ => Tags },
        new("AddJobType", job => HasTag(job) && job.Lane?.Key == "ada")
        {
            Call = OfAda,
            OfOneCall = new() { Tags = _ => Tags, Lane = Customer },
        },
        new("AddLane", job => job.Lane?.Key == "ada")
        {
            Call = OfAda,
            Register = builder => builder.AddLane<Note>(Customer),
        },
        new("ShareLanes", job => job is { Lane.Key: "ada", Collection: "customers" })
        {
            Register = builder => builder.AddLane<Note>(Customer).ShareLanes<Note>("customers"),
        },
        new("AddSchedulingMiddleware", HasTag) { Register = builder => builder.AddSchedulingMiddleware<Tagger>() },
    ];

    /// <summary>These methods of the builder do not decide what a new job is like.</summary>
    private static readonly string[] OtherRegistrations =
    [
        "AddFormerCollection", "AddHandler", "AddRoute", "AddSchedule", "AddWorker", "AddWorkerMiddleware",
        "RefuseLossyJobs", "UseDefaults", "UseJson", "UseTokenProvider",
    ];

    /// <summary>The pairs that cannot work, and how the caller learns that. All other pairs must work.</summary>
    private static readonly Dictionary<(string Method, string Option), string> Told = new()
    {
        [("Schedule", "Mode")] = "refused",
        [("Schedule", "ExpireAfter")] = "refused",
        [("RepeatAsync", "ShareLanes")] = "refused",
        [("AddSchedule", "ShareLanes")] = "refused",
        [("AddSchedule", "AddSchedulingMiddleware")] = "warned",
    };

    public static TheoryData<string> Ways => [.. SchedulingWay.All.Select(way => way.Name)];

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Each_option_reaches_the_job_or_the_caller_is_told(string name)
    {
        var way = SchedulingWay.All.Single(way => way.Name == name);
        var expected = new List<string>();
        var actual = new List<string>();

        foreach (var option in OfCalls.Where(option => way.Takes(option.Name)).Concat(OfTypes))
        {
            expected.Add($"{option.Name} {Told.GetValueOrDefault((name.Split('(')[0], option.Name), "works")}");
            actual.Add($"{option.Name} {await TryAsync(way, option)}");
        }

        TestContext.Current.TestOutputHelper!.WriteLine($"{name}: {string.Join(", ", actual)}");
        Assert.Equal(expected, actual);
    }

    [Fact]
    public void The_table_has_each_option_and_each_registration()
    {
        var ofBatches = typeof(NewJob<Note>).GetProperties().Where(property => property.Name != "Data");
        var options = typeof(NewJobOptions).GetProperties().Concat(ofBatches).Select(property => property.Name);
        var registrations = typeof(TimeMachineBuilder).GetMethods()
            .Where(method => method.ReturnType == typeof(TimeMachineBuilder)).Select(method => method.Name);

        Assert.Equal(options.Distinct().Order(), OfCalls.Select(option => option.Name).Order());
        Assert.Equal(registrations.Except(OtherRegistrations).Order(), OfTypes.Select(option => option.Name).Order());
    }

    [Fact]
    public void Each_way_of_scheduling_takes_an_id_and_tags_and_each_but_a_schedule_takes_a_lane()
    {
        var ways = SchedulingWay.All.ToLookup(way => way.Name.Split('(')[0]);

        Assert.Equal(
            "AddSchedule DebounceAsync EnqueueAsync RepeatAsync ReplaceAsync Schedule ScheduleAsync ScheduleManyAsync "
            + "ScheduleOnceAsync SetAsync",
            NamesOf(_ => true));
        Assert.Equal("", NamesOf(overloads => !overloads.Any(way => way.Takes("Id") && way.Takes("Tags"))));
        Assert.Equal("AddSchedule RepeatAsync", NamesOf(overloads => !overloads.Any(way => way.Takes("Lane"))));

        string NamesOf(Func<IEnumerable<SchedulingWay>, bool> isListed) => string.Join(
            ' ', ways.Where(way => isListed(way)).Select(way => way.Key).Order(StringComparer.Ordinal));
    }

    private static JobLane Customer(Note note) => note.Customer;

    private static bool HasTag(Job job) => job.Tags?.GetValueOrDefault("customer") == "ada";

    private static async Task<string> TryAsync(SchedulingWay way, Option option)
    {
        try
        {
            return await RunAsync(way, option);
        }
        catch (ArgumentException refusal) when (refusal.Message.Contains(option.Name, StringComparison.Ordinal))
        {
            return "refused";
        }
        catch (InvalidOperationException refusal)
            when (refusal.Message.Contains("shares its lanes", StringComparison.Ordinal))
        {
            return "refused";
        }
    }

    private static async Task<string> RunAsync(SchedulingWay way, Option option)
    {
        var inbox = new Inbox();
        using var log = new LogLines();
        await using var connection = new SqliteConnection("Data Source=:memory:");
        await connection.OpenAsync();
        await using var app = await TestApplication.StartAsync(builder =>
        {
            AddNotes(builder, option);
            builder.AddOutbox<NoteDb>().Services.AddDbContext<NoteDb>(db => db.UseSqlite(connection));
            builder.Services.AddSingleton(inbox);
            log.AddTo(builder);
            option.Register?.Invoke(builder);
            if (way.Owner == typeof(TimeMachineBuilder))
            {
                way.Call(builder, option.Call, Start);
            }
        });

        await CallAsync(app, way, option.Call);
        await app.Cluster.AdvanceAsync(4 * Hour);
        var isThere = option.IsIn(Assert.IsType<Job>(Assert.Single(inbox)));
        return (isThere, log.Count) switch
        {
            (true, 0) => "works",
            (false, 0) => "is silently ignored",
            (false, 1) => "warned",
            _ => $"logs {string.Join(' ', log)}",
        };
    }

    private static TimeMachineBuilder AddNotes(TimeMachineBuilder builder, Option option) => option.OfOneCall is null
        ? builder.AddJob("notes", "work", option.TagsOf).AddHandler<Note, Reader>().AddWorker("work")
        : builder.AddJobType<Note, Reader>(option.OfOneCall);

    private static async Task CallAsync(TestApplication app, SchedulingWay way, NewJobOptions options)
    {
        await using var scope = app.Services.CreateAsyncScope();
        var db = scope.ServiceProvider.GetRequiredService<NoteDb>();
        await db.Database.EnsureCreatedAsync();
        if (way.Owner != typeof(TimeMachineBuilder))
        {
            var result = way.Call(scope.ServiceProvider.GetRequiredService(way.Owner), options, Start);
            await (result as Task ?? db.SaveChangesAsync());
        }
    }

    /// <param name="Name">The option.</param>
    /// <param name="IsIn">Returns whether a stored job has it.</param>
    private sealed record Option(string Name, Func<Job, bool> IsIn)
    {
        public NewJobOptions Call { get; init; } = Plain;

        public Func<Note, Dictionary<string, string>>? TagsOf { get; init; }

        public JobTypeOptions<Note>? OfOneCall { get; init; }

        public Action<TimeMachineBuilder>? Register { get; init; }
    }

    private sealed class Tagger : ISchedulingMiddleware
    {
        public JobSpec Prepare(JobSpec job, object data) => job.WithTag("customer", "ada");
    }

    /// <summary>Reads its own job, by the id that it gets.</summary>
    private sealed class Reader(IJobScheduler jobs, Inbox inbox) : JobHandler<Note>
    {
        public override async Task<JobOutcome> HandleAsync(Note job, AttemptContext context, CancellationToken token)
        {
            inbox.Enqueue((await jobs.GetAsync<Note>(context.JobId, token))?.Details);
            return JobOutcome.Done;
        }
    }
}
