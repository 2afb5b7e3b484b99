using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Collections.ObjectModel;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Newtonsoft.Json.Linq;

namespace TimeMachine.Clients.Tests.Typed;

/// <summary>Each job is read back before it is stored.</summary>
public sealed class ReadBackTests
{
    private static readonly DateTime Noon = new(2027, 1, 5, 12, 0, 0, DateTimeKind.Unspecified);
    private static readonly int[] Numbers = [.. Enumerable.Range(0, 50).Select(number => number * 7_919 % 101)];

    private static readonly Dictionary<string, Case> Unreadable = new()
    {
        ["a parameter with another name"] = Job(new Refund(42)),
        ["a read-only collection"] = Member(new ReadOnlyCollection<string>(["ada"])),
        ["a bag"] = Member(new ConcurrentBag<int> { 1 }),
        ["an object of Json.NET"] = Member(JObject.Parse("""{"order":42}""")),
        ["an array of Json.NET"] = Member(new JArray(1, 2)),
        ["a lookup"] = Member(Numbers.ToLookup(number => number % 2)),
        ["a derived type that cannot be built"] = Member<Shape>(new Broken(1)),
        ["a constructor that refuses the value"] = Job(new Positive(1) { Cents = -1 }),
        ["a converter that only writes"] = Member(new Opaque(1)),
        ["a key whose converter only writes"] = Member(new Dictionary<Opaque, int> { [new(1)] = 1 }),
    };

    private static readonly Dictionary<string, (Case Case, string Member)> Lossy = new()
    {
        ["a member of a list"] = (Member(new Page { Number = 3 }), "Page.Number"),
        ["a member of a derived list"] = (Member<List<int>>(new Page { Number = 3 }), "Page.Number"),
        ["a member of a list that is the job"] = (Job(new Page { Number = 3 }), "Page.Number"),
        ["a field of a dictionary"] = (Member(new Headers { Origin = "shop" }), "Headers.Origin"),
        ["a list in a dictionary"] = (Member(ByName(new Page { Number = 3 })), "Page.Number"),
        ["a list in a set"] = (Member<ImmutableHashSet<Page>>([new Page { Number = 3 }]), "Page.Number"),
        ["a list in a derived type"] = (Member<Shape>(new Book(new Page { Number = 3 })), "Page.Number"),
        ["a parameter that is ignored"] = (Job(new Forgetful(0).With(5)), "Forgetful.Count"),
        ["a constructor that changes the value"] = (Job(new Prefixed("a")), "Prefixed.Key"),
        ["a zero that is left out"] = (Job(new Thrifty { Retries = 0 }), "Thrifty.Retries"),
        ["a list that is filled twice"] = (Job(new Filled()), "Filled.Items"),
    };

    private static readonly Dictionary<string, Case> Whole = new()
    {
        ["computed and ignored members"] = Job(new Computed(1) { Cache = "warm", Secret = "x" }),
        ["times"] = Member<DateTime[]>([Noon, Noon.ToLocalTime(), Noon.ToUniversalTime(), DateTime.MaxValue]),
        ["numbers"] = Member(new Positional<decimal?>(1.50m, 7)),
        ["a set"] = Member(new SortedSet<int>(Numbers, Comparer<int>.Create((a, b) => b - a))),
        ["a read-only set"] = Member<IReadOnlySet<int>>(new HashSet<int> { 1 }),
        ["a set of objects"] = Member(Numbers.Select(number => new Positive(number + 1)).ToImmutableHashSet()),
        ["a set as a list"] = Member<IReadOnlyCollection<int>>(Numbers.ToHashSet()),
        ["a dictionary"] = Member(new ConcurrentDictionary<int, int>(Numbers.ToDictionary(n => n * 31), null)),
        ["a sorted dictionary"] = Member(Numbers.ToImmutableSortedDictionary(n => $"{n}", n => n, new Backwards())),
        ["an array as an interface"] = Member<IReadOnlyList<int>>(Numbers),
        ["a derived list as an interface"] = Member<IList<int>>(new Page { Number = 3 }),
        ["a derived list without data"] = Member<List<int>>(new Page { 1, 2 }),
        ["a list with spare room"] = Member(new List<int>(capacity: 100) { 1 }),
        ["a queue"] = Member(new Queue<int>(Numbers)),
        ["bytes"] = Member(new Positional<ReadOnlyMemory<byte>>(new byte[] { 1, 2 }, 7)),
        ["raw JSON"] = Member(JsonElement.Parse("""{ "a": 1.0 }""")),
        ["a node"] = Member(new JsonObject { ["a"] = 1 }),
        ["an address"] = Member(new Uri("https://shop.example/a b#c")),
        ["a derived type"] = Member<Shape>(new Book([1])),
        ["a null"] = Member<ReadOnlyCollection<string>?>(null),
        ["a converter of a class without Equals"] = Member(new Label("a")),
        ["an immutable array that is not set"] = Job(new Sparse<ImmutableArray<string>>()),
        ["a segment that is not set"] = Job(new Sparse<ArraySegment<int>>()),
    };

    public static TheoryData<string> UnreadableNames => [.. Unreadable.Keys];

    public static TheoryData<string> LossyNames => [.. Lossy.Keys];

    public static TheoryData<string> WholeNames => [.. Whole.Keys];

    [Theory]
    [MemberData(nameof(UnreadableNames))]
    public void A_job_that_its_handler_could_not_read_is_refused(string name)
    {
        var (error, _) = Unreadable[name](hasHandler: true, refusesLosses: false);

        Assert.Contains("its JSON cannot be read", Assert.IsType<InvalidOperationException>(error).Message);
    }

    [Theory]
    [MemberData(nameof(UnreadableNames))]
    public void An_unreadable_job_for_another_program_is_logged_once(string name)
    {
        var (error, log) = Unreadable[name](hasHandler: false, refusesLosses: false);

        Assert.Null(error);
        Assert.Single(log, line => line.Contains("handler is in another program"));
    }

    [Theory]
    [MemberData(nameof(UnreadableNames))]
    public void A_program_that_refuses_losses_may_send_what_only_another_program_can_read(string name)
    {
        var (error, log) = Unreadable[name](hasHandler: false, refusesLosses: true);

        Assert.Null(error);
        Assert.Contains("handler is in another program", Assert.Single(log));
    }

    [Fact]
    public void An_unreadable_job_is_still_refused_if_its_JSON_lacks_the_members_of_a_derived_class()
    {
        var job = Member(new ReadOnlyCollection<Customer>([new Subscriber("gold")]));

        var (error, _) = job(hasHandler: false, refusesLosses: true);

        Assert.Contains("A Subscriber is stored as a Customer", error?.Message);
    }

    [Fact]
    public void An_exception_during_the_comparison_is_logged_but_refuses_no_job()
    {
        foreach (var job in new[] { Job(new Guarded { IsOpen = true }), Member(new Unlisted { 1 }) })
        {
            var (error, log) = job(hasHandler: true, refusesLosses: true);

            Assert.Null(error);
            Assert.Contains("could not be compared", Assert.Single(log));
        }
    }

    [Theory]
    [MemberData(nameof(LossyNames))]
    public void A_lost_value_is_logged_once_or_refused(string name)
    {
        var (job, member) = Lossy[name];

        var lenient = job(hasHandler: true, refusesLosses: false);
        var strict = job(hasHandler: true, refusesLosses: true);

        Assert.Null(lenient.Error);
        Assert.Contains($"{member} arrives with another value", Assert.Single(lenient.Log));
        Assert.Contains($"would lose data. {member}", Assert.IsType<InvalidOperationException>(strict.Error).Message);
    }

    [Theory]
    [MemberData(nameof(WholeNames))]
    public void A_job_that_arrives_whole_raises_no_alarm(string name)
    {
        var (error, log) = Whole[name](hasHandler: true, refusesLosses: true);

        Assert.Null(error);
        Assert.Empty(log);
    }

    [Fact]
    public void A_value_that_a_converter_changes_is_logged_but_never_refused()
    {
        var (error, log) = Member(new Label("a") { Colour = "red" })(hasHandler: true, refusesLosses: true);

        Assert.Null(error);
        Assert.Contains("Label.Colour arrives with another value, from its converter", Assert.Single(log));
    }

    [Fact]
    public void A_lazy_sequence_is_enumerated_once_for_each_job()
    {
        var count = 0;

        var (error, _) = Member(Numbers.Select(_ => count++))(hasHandler: true, refusesLosses: true);

        Assert.Null(error);
        Assert.Equal(2 * Numbers.Length, count);
    }

    [Fact]
    public async Task Each_way_of_scheduling_checks_each_job_and_stores_nothing_that_it_refuses()
    {
        await using var app = await TestApplication.StartAsync(builder =>
            builder.AddJobType((Newsletter _) => { }));
        var (jobs, bad, now) = (app.Jobs, new Newsletter(new(["ada"])), app.Cluster.Time.GetUtcNow());
        await jobs.ScheduleAsync(new Newsletter(null), TimeSpan.FromDays(30), "first");
        Func<Task>[] ways =
        [
            () => jobs.ScheduleAsync(bad, TimeSpan.Zero),
            () => jobs.ScheduleAsync<object>(bad, TimeSpan.Zero),
            () => jobs.ScheduleManyAsync<Newsletter>([new(new(null), now), new(bad, now)]),
            () => jobs.ReplaceAsync(bad, TimeSpan.Zero, "first"),
            () => jobs.SetAsync(bad, TimeSpan.Zero, "first"),
            () => jobs.DebounceAsync(bad, TimeSpan.Zero, "first"),
            () => jobs.RepeatAsync(bad, new Recurrence { Cron = "0 9 * * *" }, "daily"),
        ];

        foreach (var way in ways)
        {
            Assert.Contains("cannot be read", (await Assert.ThrowsAsync<InvalidOperationException>(way)).Message);
        }

        Assert.Null(Assert.Single(await jobs.ListAsync<Newsletter>().ToListAsync()).Data!.To);
    }

    private static Dictionary<string, T> ByName<T>(T value) => new() { ["a"] = value };

    private static Case Member<T>(T value) => Job(new Holder<T>(value));

    /// <summary>The case writes the job twice.</summary>
    private static Case Job<T>(T job) => (hasHandler, refusesLosses) =>
    {
        using var log = new LogLines();
        var services = new ServiceCollection().AddLogging().AddSingleton(new Inbox());
        var builder = services.AddTimeMachine(static _ => { }).AddJob<T>("jobs", "work");
        log.AddTo(builder);
        _ = hasHandler ? builder.AddHandler<T, InboxHandler<T>>() : builder;
        _ = refusesLosses ? builder : builder.RefuseLossyJobs(false);
        using var provider = services.BuildServiceProvider();
        var type = provider.GetRequiredService<JobTypes>().Of<T>();
        return (Record.Exception(() => (type.SpecOf(job), type.SpecOf(job))), [.. log]);
    };

    private delegate (Exception? Error, string[] Log) Case(bool hasHandler, bool refusesLosses);

    private sealed record Holder<T>(T Value);

    private sealed record Newsletter(ReadOnlyCollection<string>? To);

    private sealed class Refund(int orderId)
    {
        public int Id { get; set; } = orderId;
    }

    private sealed class Positive(int cents)
    {
        public int Cents { get; set; } = cents > 0 ? cents : throw new ArgumentOutOfRangeException(nameof(cents));
    }

    private sealed class Page : List<int>
    {
        public int Number { get; set; }
    }

    private sealed class Headers : Dictionary<string, string>
    {
        public string? Origin;
    }

    [JsonDerivedType(typeof(Broken), "broken")]
    [JsonDerivedType(typeof(Book), "book")]
    private abstract class Shape;

    private sealed class Broken(int width) : Shape
    {
        public int Size { get; set; } = width;
    }

    private sealed class Book(Page page) : Shape
    {
        public Page Page { get; } = page;
    }

    private sealed class Forgetful
    {
        public Forgetful(int count) => _ = count;

        public int Count { get; private set; }

        public Forgetful With(int count)
        {
            Count = count;
            return this;
        }
    }

    private sealed class Prefixed(string key)
    {
        public string Key { get; } = $"shop/{key}";
    }

    private sealed class Thrifty
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public int Retries { get; set; } = 3;
    }

    private sealed class Sparse<T>
    {
        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
        public T? Items { get; set; }
    }

    private record Customer;

    private sealed record Subscriber(string Plan) : Customer;

    private sealed class Guarded
    {
        [JsonIgnore]
        public bool IsOpen { get; init; }

        public int Code
        {
            get => IsOpen ? field : throw new InvalidOperationException("It is closed.");
            set;
        }
    }

    /// <summary>The serializer reads a list by its index.</summary>
    private sealed class Unlisted : List<int>, System.Collections.IEnumerable
    {
        System.Collections.IEnumerator System.Collections.IEnumerable.GetEnumerator() =>
            throw new NotSupportedException();
    }

    private sealed class Filled
    {
        [JsonObjectCreationHandling(JsonObjectCreationHandling.Populate)]
        public List<int> Items { get; } = [1];
    }

    private sealed record Computed(int Order)
    {
        private static int _readCount;

        public int Ticket => Order + Interlocked.Increment(ref _readCount);

        [JsonIgnore]
        public string? Cache { get; init; }

        [JsonIgnore(Condition = JsonIgnoreCondition.WhenWriting)]
        public string? Secret { get; init; }
    }

    private sealed class Backwards : IComparer<string>
    {
        public int Compare(string? x, string? y) => string.CompareOrdinal(y, x);
    }

    [JsonConverter(typeof(OpaqueWriter))]
    private sealed record Opaque(int Number);

    private sealed class OpaqueWriter : JsonConverter<Opaque>
    {
        public override Opaque Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            throw new NotSupportedException("It only writes.");

        public override void Write(Utf8JsonWriter writer, Opaque value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(value.Number);

        public override void WriteAsPropertyName(Utf8JsonWriter writer, Opaque value, JsonSerializerOptions options) =>
            writer.WritePropertyName($"{value.Number}");
    }

    [JsonConverter(typeof(LabelConverter))]
    private sealed class Label(string text)
    {
        public string Text { get; } = text;

        public string? Colour { get; init; }
    }

    private sealed class LabelConverter : JsonConverter<Label>
    {
        public override Label Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            new(reader.GetString()!);

        public override void Write(Utf8JsonWriter writer, Label value, JsonSerializerOptions options) =>
            writer.WriteStringValue(value.Text);
    }
}
