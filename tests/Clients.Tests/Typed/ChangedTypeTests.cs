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
        var error = Assert.Throws<JsonException>(() => Contract.Of<ById>().Read(WithExtra));

        Assert.Contains("lacks 'orderId'", error.Message);
        Assert.Throws<JsonException>(() => Contract.Of<Unannotated>().Read("""{"mail":"a@example.com"}"""));
        Assert.Throws<JsonException>(() => Contract.Of<Checked>().Read("""{"label":"a"}"""));
        Assert.Throws<JsonException>(() => Contract.Of<Blank>().Read("""{"mail":"a@example.com"}"""));
    }

    [Fact]
    public void A_member_with_an_initializer_is_optional()
    {
        Assert.Equal(3, Contract.Of<Settings>().Read("""{"order":42}""").Retries);
        Assert.Equal(3, Contract.Of<Checked>().Read("""{"title":"a"}""").Retries);
        Assert.Null(Contract.Of<Noted>().Read("""{"order":42}""").Note);
    }

    [Fact]
    public void A_member_with_an_initializer_is_optional_in_a_generated_contract()
    {
        var type = Contract.Of(Generated.Default.Settings);

        Assert.Equal(new Settings { Order = 42 }, type.Read("""{"order":42}"""));
    }

    [Fact]
    public void An_optional_member_beside_an_unknown_one_is_an_error_even_if_losses_are_accepted()
    {
        Assert.Throws<JsonException>(() => Contract.Of<Settings>().Read(WithExtra));
        Assert.Throws<JsonException>(() => Contract.Of<Noted>(Accepting).Read(WithExtra));

        static void Accepting(TimeMachineBuilder builder) => builder.RefuseLossyJobs(false).AddJob<Noted>("a", "work");
    }

    [Fact]
    public void A_member_that_was_only_removed_is_no_error_but_a_new_one_must_be_optional()
    {
        Assert.Equal(3, Contract.Of<Settings>().Read("""{"order":42}""").Retries);
        Assert.Throws<JsonException>(() => Contract.Of<ById>().Read("{}"));
        Assert.Equal(42, Contract.Of<PaymentTimeout>().Read(WithExtra).Order);
    }

    [Fact]
    public void A_derived_object_in_a_set_is_reported()
    {
        var type = Contract.Of<Basket>();

        var refusal = Assert.Throws<InvalidOperationException>(() => type.SpecOf(new Basket([new Gift(1, "a")], null)));

        Assert.Contains("A Gift is stored as a Item", refusal.Message);
    }

    [Theory]
    [InlineData("""{"items":null,"groups":null}""")]
    [InlineData("""{"items":[],"groups":{}}""")]
    [InlineData("""{"items":[null],"groups":{"":null,"a":[]}}""")]
    public void Null_and_empty_collections_stay_as_they_are(string meta)
    {
        var type = Contract.Of<Basket>();

        Assert.Equal(meta, type.SpecOf(type.Read(meta)).Meta);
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
