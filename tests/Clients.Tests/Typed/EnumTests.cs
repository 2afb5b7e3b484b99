using System.Text.Json;
using System.Text.Json.Serialization;

namespace TimeMachine.Clients.Tests.Typed;

/// <summary>Enums are stored by name, and read in both forms.</summary>
public sealed partial class EnumTests
{
    private const string WithNames =
        """{"rights":"Read, Delete","maybe":"Refund","byDeed":{"Refund":["Remind"]},"step":{"$type":"act","deed":"""
        + "\"Refund\"}}";

    private const string WithNumbers =
        """{"rights":5,"maybe":1,"byDeed":{"Refund":[0]},"step":{"$type":"act","deed":1}}""";

    private static readonly Plan Whole =
        new(Rights.Read | Rights.Delete, Deed.Refund, new() { [Deed.Refund] = [Deed.Remind] }, new Act(Deed.Refund));

    private enum Deed
    {
        Remind,
        Refund,
    }

    private enum GrownDeed
    {
        Remind,
        CloseAccount,
        Refund,
    }

    private enum RenamedDeed
    {
        [JsonStringEnumMemberName("nudge")]
        Remind,

        [FormerName("Refund")]
        PayBack,
    }

    [JsonConverter(typeof(JsonNumberEnumConverter<NumberedDeed>))]
    private enum NumberedDeed
    {
        Remind,
        Refund,
    }

    [Flags]
    private enum Rights : ulong
    {
        Read = 1,
        Write = 2,
        Delete = 4,
        All = Read | Write | Delete,
    }

    [Fact]
    public void Flags_are_stored_one_by_one_because_a_combination_may_get_more()
    {
        Assert.Equal("""{"value":"Read, Write, Delete"}""", MetaOf(Rights.All));
    }

    [Fact]
    public void A_new_value_does_not_change_the_meaning_of_a_waiting_job()
    {
        var meta = MetaOf(Deed.Refund);

        Assert.Equal(GrownDeed.Refund, Contract.Of<Holder<GrownDeed>>().Read(meta).Value);
    }

    [Theory]
    [InlineData("default")]
    [InlineData("options")]
    [InlineData("generated")]
    public void Each_enum_of_a_job_is_stored_by_name_and_read_in_both_forms(string contract)
    {
        var type = Contract.Of<Plan>(builder => _ = contract switch
        {
            "generated" => builder.AddJob("jobs", "work", PlansJson.Default.Plan),
            "options" => builder.AddJob<Plan>("jobs", "work").UseJson(json => json.IncludeFields = true),
            _ => builder.AddJob<Plan>("jobs", "work"),
        });

        Assert.Equal(WithNames, type.SpecOf(Whole).Meta);
        Assert.Equal(WithNames, type.SpecOf(type.Read(WithNames)).Meta);
        Assert.Equal(WithNames, type.SpecOf(type.Read(WithNumbers)).Meta);
    }

    [Fact]
    public void An_enum_in_a_list_with_preserved_references_is_stored_by_name()
    {
        var type = Contract.Of<Settable<Dictionary<string, List<Deed>>>>(builder => builder
            .UseJson(json => json.ReferenceHandler = ReferenceHandler.Preserve)
            .AddJob<Settable<Dictionary<string, List<Deed>>>>("jobs", "work"));

        Assert.Contains("""["Refund"]""", type.SpecOf(new() { Value = new() { ["a"] = [Deed.Refund] } }).Meta);
    }

    [Fact]
    public void A_value_without_a_name_is_stored_as_its_number()
    {
        Assert.Equal("""{"value":-7}""", MetaOf((Deed)(-7)));
        Assert.Equal("""{"value":0}""", MetaOf((Rights)0));
        Assert.Equal($$"""{"value":{{ulong.MaxValue}}}""", MetaOf((Rights)ulong.MaxValue));
        Assert.Equal("""{"value":null}""", MetaOf<Deed?>(null));
    }

    [Theory]
    [InlineData("CloseAccount")]
    [InlineData("Remind, Refund")]
    [InlineData("")]
    public void An_unknown_name_is_an_error_that_names_the_remedy(string name)
    {
        var error = Assert.Throws<JsonException>(() => Contract.Of<Holder<Deed>>().Read($$"""{"value":"{{name}}"}"""));

        Assert.Contains($"[FormerName(\"{name}\")]", error.Message);
    }

    [Fact]
    public void A_value_may_have_a_former_name_and_a_stored_one()
    {
        var type = Contract.Of<Dictionary<RenamedDeed, RenamedDeed>>();

        Assert.Equal("""{"PayBack":"PayBack"}""", type.SpecOf(type.Read("""{"Refund":"Refund"}""")).Meta);
        Assert.Equal("""{"value":"nudge"}""", MetaOf(RenamedDeed.Remind));
    }

    [Fact]
    public void The_converter_for_numbers_writes_numbers_and_also_reads_names()
    {
        var byOptions = Contract.Of<Holder<Deed>>(builder => builder.AddJob<Holder<Deed>>("jobs", "work")
            .UseJson(json => json.Converters.Add(new JsonNumberEnumConverter<Deed>())));
        var names = MetaOf(Deed.Refund);

        Assert.Equal("""{"value":1}""", Rewrite(byOptions, names));
        Assert.Equal("""{"value":1}""", Rewrite(Contract.Of<Holder<NumberedDeed?>>(), names));
        Assert.Equal("""{"value":1}""", Rewrite(Contract.Of<Numbered>(), names));
        Assert.Equal("""{"value":1}""", Rewrite(Contract.Of(PlansJson.Default.Numbered), names));
    }

    [Fact]
    public void Another_converter_decides_the_form_itself()
    {
        var type = Contract.Of<Holder<GrownDeed>>(builder => builder.AddJob<Holder<GrownDeed>>("jobs", "work").UseJson(
            json => json.Converters.Add(new JsonStringEnumConverter(JsonNamingPolicy.KebabCaseLower, false))));

        Assert.Equal("""{"value":"close-account"}""", Rewrite(type, MetaOf(GrownDeed.CloseAccount)));
    }

    private static string MetaOf<T>(T value) => Contract.Of<Holder<T>>().SpecOf(new(value)).Meta;

    private static string Rewrite<T>(JobType<T> type, string meta) => type.SpecOf(type.Read(meta)).Meta;

    private sealed record Holder<T>(T Value);

    private sealed record Numbered([property: JsonConverter(typeof(JsonNumberEnumConverter<Deed>))] Deed? Value);

    private sealed record Plan(Rights Rights, Deed? Maybe, Dictionary<Deed, Deed[]> ByDeed, Step Step);

    [JsonDerivedType(typeof(Act), "act")]
    private abstract record Step;

    private sealed record Act(Deed Deed) : Step;

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(Plan))]
    [JsonSerializable(typeof(Numbered))]
    private sealed partial class PlansJson : JsonSerializerContext;
}
