using System.Text.Json;
using System.Text.Json.Serialization;

namespace TimeMachine.Clients.Tests.Typed;

/// <summary>With default settings, no handler gets a job without one of its values.</summary>
public sealed partial class MissingMemberTests
{
    [Fact]
    public async Task A_type_with_a_private_setter_fails_the_start()
    {
        var refusal = await Assert.ThrowsAsync<InvalidOperationException>(
            () => TestApplication.StartAsync(builder => builder.AddJobType((Charge _) => { })));

        Assert.Contains("Charge.Cents is not read back", refusal.Message);
        Assert.Contains("[JsonInclude]", refusal.Message);
    }

    [Fact]
    public void Where_Native_AOT_hides_the_fields_a_private_setter_shows_in_the_value()
    {
        var contract = JsonSerializerOptions.Web.GetTypeInfo<Charge>();

        var losses = ValueLosses.Find(new Charge().With(1999), new Charge(), contract, areFieldsHidden: true);

        Assert.StartsWith("Charge.Cents arrives with another value", Assert.Single(losses).Text);
    }

    [Fact]
    public async Task A_job_whose_optional_member_was_renamed_keeps_its_data_and_does_not_run()
    {
        var inbox = new Inbox();
        await using var app = await TestApplication.StartAsync(builder => builder.AddJobType<Order>(
            (Order job) => inbox.Enqueue(job), new() { Name = "order", Retries = RetryPlan.None }));
        var old = new JobSpec { Id = "a", Route = "order", Meta = """{"id":1,"coupon":"X"}""", Delay = TimeSpan.Zero };
        await app.Cluster.Client.Jobs("order").CreateAsync(old);

        await app.Cluster.AdvanceAsync(TimeSpan.Zero);

        var job = (await app.Cluster.Client.Jobs("order").GetAsync("a"))!;
        Assert.Empty(inbox);
        Assert.Equal((JobState.Dead, old.Meta), (job.State, job.Meta));
        Assert.Contains("[FormerName(\"coupon\")] on Voucher", job.Attempts![0].Message);
    }

    [Theory]
    [InlineData("""{"orders":[{"id":1,"coupon":"X"}]}""", "[FormerName(\"coupon\")]")]
    [InlineData("""{"orders":[{"voucher":"X"}]}""", "lacks 'id' of Order")]
    [InlineData("""{"orders":[{"id":1}],"voucher":"X"}""", "[RemovedMember(\"voucher\")] on Basket")]
    [InlineData("{}", "lacks 'orders' of Basket")]
    public void A_renamed_moved_or_new_member_is_an_error_at_any_depth(string meta, string text)
    {
        Assert.Contains(text, Assert.Throws<JsonException>(() => Contract.Of<Basket>().Read(meta)).Message);
    }

    [Fact]
    public void A_getter_with_the_former_name_does_not_hide_a_rename()
    {
        const string Yen = """{"cents":5,"currency":"JPY"}""";

        var ofGetter = Assert.Throws<JsonException>(() => Contract.Of<WithGetter>().Read(Yen));
        var ofIgnored = Assert.Throws<JsonException>(() => Contract.Of<WithIgnoredGetter>().Read(Yen));

        Assert.Contains("[FormerName(\"currency\")] on Code", ofGetter.Message);
        Assert.Contains("[FormerName(\"currency\")] on Code", ofIgnored.Message);
        Assert.Equal("JPY", Contract.Of<WithFormerName>().Read(Yen).Code);
    }

    [Fact]
    public void An_optional_member_can_be_added_beside_a_computed_one()
    {
        Assert.Equal(new WithGetter(5), Contract.Of<WithGetter>().Read("""{"cents":5,"currency":"EUR"}"""));
    }

    [Fact]
    public void An_optional_member_can_be_added()
    {
        Assert.Equal(new Order(1, null), Contract.Of<Order>().Read("""{"id":1}"""));
        Assert.Equal(new Settings(), Contract.Of<Settings>().Read("{}"));
        Assert.Equal(new Settings(), Contract.Of(SettingsJson.Default.Settings).Read("{}"));
        Assert.Equal(new Settings { Tries = 0 }, Contract.Of(SettingsJson.Default.Settings).Read("""{"Tries":0}"""));
    }

    [Fact]
    public void A_null_that_the_options_leave_out_is_not_missing()
    {
        var type = Contract.Of<Unannotated>(builder => builder.AddJobType((Unannotated _) => { })
            .UseJson(json => json.DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull));

        Assert.Equal("{}", type.SpecOf(new(null)).Meta);
    }

    private sealed class Charge
    {
        private static int _readCount;

        public int Cents { get; private set; }

        public int Ticket => Cents + Interlocked.Increment(ref _readCount);

        public Charge With(int cents)
        {
            Cents = cents;
            return this;
        }
    }

    private sealed record Order(int Id, string? Voucher);

    private sealed record WithGetter(int Cents, string Code = "EUR")
    {
        public string Currency => Code;
    }

    private sealed record WithIgnoredGetter(int Cents, string Code = "EUR")
    {
        [JsonIgnore]
        public string Currency => Code;
    }

    private sealed record WithFormerName(int Cents, [FormerName("Currency")] string Code = "EUR")
    {
        public string Currency => Code;
    }

    private sealed record Basket(List<Order> Orders);

    private sealed record Settings
    {
        public int Tries { get; init; } = 3;

        public string? Language { get; init; } = "en";
    }

#nullable disable
    private sealed record Unannotated(string Address);
#nullable restore

    [JsonSerializable(typeof(Settings))]
    private sealed partial class SettingsJson : JsonSerializerContext;
}
