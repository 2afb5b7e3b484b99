using System.Globalization;
using System.Text.Json;
using System.Text.Json.Serialization;
using NodaTime;
using TimeMachine.Clients.Tests.Client;

namespace TimeMachine.Clients.Tests.Typed;

/// <summary>The application's own JSON options.</summary>
public sealed class JsonOptionsTests
{
    private static readonly Notice Reminder = new(Kind.Reminder, Instant.FromUnixTimeSeconds(60));

    private enum Kind
    {
        Invoice,
        Reminder,
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_options_apply_to_types_before_and_after_the_call(bool comesFirst)
    {
        using var log = new LogLines();
        var inbox = new Inbox();
        await using var app = await TestApplication.StartAsync(builder =>
        {
            log.AddTo(builder);
            Action[] calls =
            [
                () => UseConverters(builder),
                () => builder.AddJobType((Notice job) => inbox.Enqueue(job)).AddJob<Kind>("kinds", "notice"),
            ];
            Array.ForEach(comesFirst ? calls : [calls[1], calls[0]], call => call());
        });
        var types = app.Services.GetRequiredService<JobTypes>();

        await app.Jobs.ScheduleAsync(Reminder, TimeSpan.Zero);
        await app.Cluster.AdvanceAsync(TimeSpan.Zero);

        Assert.Equal([Reminder], inbox);
        Assert.Equal("""{"kind":"Reminder","sentAt":60}""", types.Of<Notice>().SpecOf(Reminder).Meta);
        Assert.Equal("\"Reminder\"", types.Of<Kind>().SpecOf(Kind.Reminder).Meta);
        Assert.Empty(log);
    }

    [Fact]
    public void A_type_is_judged_with_the_options_whatever_the_order_of_the_calls()
    {
        var type = Contract.Of<Notice>(builder => UseConverters(builder.RefuseLossyJobs().AddJob<Notice>("a", "work")));

        Assert.Empty(type.Losses);
    }

    [Fact]
    public void A_second_call_is_refused()
    {
        var builder = new ServiceCollection().AddTimeMachine(_ => { }).UseJson(JsonSerializerOptions.Default);

        Assert.Throws<InvalidOperationException>(() => builder.UseJson(_ => { }));
    }

    [Fact]
    public void A_type_with_its_own_contract_keeps_it()
    {
        var type = TypeOf<PaymentTimeout>(
            json => json.NumberHandling = JsonNumberHandling.WriteAsString,
            builder => builder.AddJob("jobs", "work", ShopJson.Default.PaymentTimeout));

        Assert.DoesNotContain("\"42\"", type.SpecOf(new(42)).Meta);
    }

    [Fact]
    public void A_job_from_before_the_options_is_still_read()
    {
        var type = TypeOf<Bill>(json =>
        {
            json.PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseUpper;
            json.Converters.Add(new JsonStringEnumConverter(allowIntegerValues: false));
            json.Converters.Add(new MoneyConverter());
        });
        var bill = new Bill(Kind.Reminder, new Money(250));

        Assert.Equal("""{"KIND":"Reminder","GRAND_TOTAL":"250 ct"}""", type.SpecOf(bill).Meta);
        Assert.Equal(bill, type.Read("""{"kind":1,"grandTotal":{"cents":250}}"""));
        Assert.Throws<JsonException>(() => type.Read("""{"KIND":"Dunning","GRAND_TOTAL":"250 ct"}"""));
    }

    [Fact]
    public void The_web_defaults_never_drop_data_that_only_the_options_can_read()
    {
        var type = TypeOf<WithField<int>>(json => json.IncludeFields = true);

        Assert.Throws<JsonException>(() => type.Read("""{"value":"seven"}"""));
    }

    [Fact]
    public void A_job_with_a_cycle_arrives_if_the_options_keep_references()
    {
        var type = TypeOf<Link>(json => json.ReferenceHandler = ReferenceHandler.Preserve);
        var link = new Link { Number = 1 };
        link.Next = link;

        var arrived = type.Read(type.SpecOf(link).Meta);

        Assert.Same(arrived, arrived.Next);
    }

    [Fact]
    public void A_policy_that_changes_the_keys_of_a_dictionary_is_a_loss()
    {
        var type = TypeOf<Settable<Dictionary<string, int>>>(
            json => json.DictionaryKeyPolicy = JsonNamingPolicy.CamelCase);

        Assert.Throws<InvalidOperationException>(() => type.SpecOf(new() { Value = new() { ["Ada"] = 1 } }));
    }

    private static void UseConverters(TimeMachineBuilder timeMachine)
    {
        timeMachine.UseJson(json => json.Converters.Add(new InstantConverter()));
    }

    private static JobType<T> TypeOf<T>(
        Action<JsonSerializerOptions> configure, Action<TimeMachineBuilder>? register = null)
    {
        var builder = new ServiceCollection().AddTimeMachine(static _ => { });
        register ??= static builder => builder.AddJobType<T>(() => { }, new() { Name = "jobs" });
        register(builder);
        using var provider = builder.UseJson(configure).Services.BuildServiceProvider();
        return provider.GetRequiredService<JobTypes>().Of<T>();
    }

    private sealed record Notice(Kind Kind, Instant SentAt);

    private sealed record Bill(Kind Kind, Money GrandTotal);

    private sealed record Money(int Cents);

    private sealed class Link
    {
        public int Number { get; set; }

        public Link? Next { get; set; }
    }

    private sealed class InstantConverter : JsonConverter<Instant>
    {
        public override Instant Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            Instant.FromUnixTimeSeconds(reader.GetInt64());

        public override void Write(Utf8JsonWriter writer, Instant value, JsonSerializerOptions options) =>
            writer.WriteNumberValue(value.ToUnixTimeSeconds());
    }

    private sealed class MoneyConverter : JsonConverter<Money>
    {
        public override Money Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) =>
            new(int.Parse(reader.GetString()!.Split(' ')[0], CultureInfo.InvariantCulture));

        public override void Write(Utf8JsonWriter writer, Money value, JsonSerializerOptions options) =>
            writer.WriteStringValue($"{value.Cents} ct");
    }
}
