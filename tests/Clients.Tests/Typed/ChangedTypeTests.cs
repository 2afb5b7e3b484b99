using System.Text.Json;
using System.Text.Json.Serialization;

namespace TimeMachine.Clients.Tests.Typed;

/// <summary>Which differences between a stored job and its type are errors.</summary>
public sealed partial class ChangedTypeTests
{
    private const string WithExtra = """{"order":42,"customer":7}""";

    [Fact]
    public void A_renamed_member_is_an_error_whatever_its_type()
    {
        Assert.Contains("lacks 'orderId'", Assert.Throws<JsonException>(() => TypeOf<ById>().Read(WithExtra)).Message);
        Assert.Throws<JsonException>(() => TypeOf<Unannotated>().Read("""{"mail":"a@example.com"}"""));
        Assert.Throws<JsonException>(() => TypeOf<Checked>().Read("""{"label":"a"}"""));
        Assert.Throws<JsonException>(() => TypeOf<Blank>().Read("""{"mail":"a@example.com"}"""));
    }

    [Fact]
    public void A_member_with_an_initializer_is_optional()
    {
        Assert.Equal(3, TypeOf<Settings>().Read(WithExtra).Retries);
        Assert.Equal(3, TypeOf<Checked>().Read("""{"title":"a","customer":7}""").Retries);
        Assert.Null(TypeOf<Noted>().Read(WithExtra).Note);
    }

    [Fact]
    public void A_member_with_an_initializer_is_optional_in_a_generated_contract()
    {
        var type = TypeOf<Settings>(builder => builder.AddJob("jobs", "work", Generated.Default.Settings));

        Assert.Equal(42, type.Read(WithExtra).Order);
    }

    [Fact]
    public void An_application_that_refuses_losses_also_needs_its_optional_members()
    {
        Assert.Throws<JsonException>(() => StrictTypeOf<Settings>().Read(WithExtra));
        Assert.Throws<JsonException>(() => StrictTypeOf<Noted>().Read(WithExtra));
    }

    [Fact]
    public void A_member_that_was_only_added_or_only_removed_is_no_error()
    {
        Assert.Equal(3, StrictTypeOf<Settings>().Read("""{"order":42}""").Retries);
        Assert.Equal(Guid.Empty, StrictTypeOf<ById>().Read("{}").OrderId);
        Assert.Equal(42, StrictTypeOf<PaymentTimeout>().Read(WithExtra).Order);
    }

    [Fact]
    public void A_derived_object_in_a_set_is_reported()
    {
        var type = StrictTypeOf<Basket>();

        var refusal = Assert.Throws<InvalidOperationException>(() => type.SpecOf(new Basket([new Gift(1, "a")], null)));

        Assert.Contains("A Gift is stored as a Item", refusal.Message);
    }

    [Theory]
    [InlineData("""{"items":null,"groups":null}""")]
    [InlineData("""{"items":[],"groups":{}}""")]
    [InlineData("""{"items":[null],"groups":{"":null,"a":[]}}""")]
    public void Null_and_empty_collections_stay_as_they_are(string meta)
    {
        var type = StrictTypeOf<Basket>();

        Assert.Equal(meta, type.SpecOf(type.Read(meta)).Meta);
    }

    private static JobType<T> StrictTypeOf<T>() =>
        TypeOf<T>(static builder => builder.RefuseLossyJobs().AddJob<T>("jobs", "work"));

    private static JobType<T> TypeOf<T>(Action<TimeMachineBuilder>? register = null)
    {
        var services = new ServiceCollection();
        register ??= static builder => builder.AddJob<T>("jobs", "work");
        register(services.AddTimeMachine(static _ => { }));
        using var provider = services.BuildServiceProvider();
        return provider.GetRequiredService<JobTypes>().Of<T>();
    }

    private sealed record ById(Guid OrderId);

    private sealed record Noted(int Order, string? Note);

    private sealed record Blank
    {
        public string Address { get; init; } = "";
    }

    private sealed record Settings
    {
        public int Order { get; init; }

        public int Retries { get; init; } = 3;
    }

    private sealed record Checked([FormerName("Title")] string Name)
    {
        public string Name { get; } = Name.Trim();

        public int Retries { get; init; } = 3;
    }

    private record Item(int Id);

    private sealed record Gift(int Id, string Card) : Item(Id);

    private sealed record Basket(HashSet<Item?>? Items, Dictionary<string, Item[]?>? Groups);

#nullable disable
    private sealed record Unannotated(string Address);
#nullable restore

    [JsonSerializable(typeof(Settings))]
    private sealed partial class Generated : JsonSerializerContext;
}
