using System.Text.Json;
using TimeMachine.Clients.Tests.Silos;
using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Typed;

/// <summary>Enums and text in the jobs of grains, whose data may also be in Orleans' own form.</summary>
public sealed class GrainDataTests
{
    public enum Deed
    {
        Remind,
        Refund,
    }

    public enum GrownDeed
    {
        Remind,
        CloseAccount,
        Refund,
    }

    [Fact]
    public void A_new_enum_value_does_not_change_a_job_that_is_stored_as_JSON()
    {
        var meta = MetaOf(new Positional<Deed>(Deed.Refund, 7));

        Assert.Equal(GrownDeed.Refund, TypeOf<Positional<GrownDeed>>().Read(meta).Data.FirstValue);
    }

    [Fact]
    public void A_new_enum_value_does_not_change_a_job_that_is_stored_in_both_forms()
    {
        var shared = new Positional<Deed>(Deed.Refund, 7);
        var meta = MetaOf<List<Positional<Deed>>>([shared, shared]);

        var same = TypeOf<List<Positional<Deed>>>().Read(meta).Data;
        var grown = TypeOf<List<Positional<GrownDeed>>>().Read(meta).Data;

        Assert.Same(same[0], same[1]);
        Assert.Equal([GrownDeed.Refund, GrownDeed.Refund], grown.Select(item => item.FirstValue));
    }

    [Fact]
    public void A_job_that_needs_the_numbers_of_its_enum_fails_after_they_have_changed()
    {
        var meta = MetaOf(new WithPrivateSetter<Deed>().With(Deed.Refund));

        var error = Assert.Throws<JsonException>(() => TypeOf<WithPrivateSetter<GrownDeed>>().Read(meta));

        Assert.Equal(Deed.Refund, TypeOf<WithPrivateSetter<Deed>>().Read(meta).Data.Value);
        Assert.Contains("Refund = 1", error.Message);
    }

    [Fact]
    public async Task Text_in_any_script_has_the_full_limit()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        await using var silo = await ParcelSilo.StartAsync(server, "shop", builder => builder.AddGrainJob<string>("a"));
        var text = new string('漢', 87_000);

        await silo.Jobs.ScheduleAsync(silo.JobOf(text), TimeSpan.Zero);
        await server.AdvanceAsync(TimeSpan.Zero);

        Assert.Equal([text], silo.Inbox);
        Assert.Throws<ArgumentException>(() => MetaOf(text + text));
    }

    [Fact]
    public void Half_a_surrogate_pair_is_refused()
    {
        Assert.Contains("surrogate pair", Assert.Throws<InvalidOperationException>(() => MetaOf("😀"[..1])).Message);
    }

    private static string MetaOf<T>(T data) => TypeOf<T>().SpecOf(new("parcel/a", data)).Meta;

    private static JobType<GrainJob<T>> TypeOf<T>() => new ServiceCollection().AddTimeMachine(static _ => { })
        .AddGrainJob<T>("jobs").Services.BuildServiceProvider().GetRequiredService<JobTypes>().Of<GrainJob<T>>();
}
