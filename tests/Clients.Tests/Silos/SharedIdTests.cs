using TimeMachine.Orleans;

namespace TimeMachine.Clients.Tests.Silos;

/// <summary>All grains share the ids that they pass to <see cref="IJobScheduler"/>.</summary>
public sealed class SharedIdTests
{
    private static readonly TimeSpan Hour = TimeSpan.FromHours(1);

    [Theory]
    [InlineData("set")]
    [InlineData("replace")]
    [InlineData("debounce")]
    [InlineData("enqueue")]
    [InlineData("repeat")]
    public async Task Of_twenty_grains_that_take_one_id_one_gets_it_and_the_others_are_refused(string call)
    {
        await using var silos = await TwoSilos.StartAsync();
        var keys = Enumerable.Range(0, 20).Select(number => $"{number}").ToList();

        var errors = await Task.WhenAll(
            keys.Select(key => Record.ExceptionAsync(() => silos.RunAsync(key, WriteAsync)).AsTask()));
        var winner = Assert.Single(keys.Zip(errors), one => one.Second is null).First;
        await silos.RunAsync(winner, WriteAsync);
        await silos.Server.AdvanceAsync(1.5 * Hour);

        Assert.Equal([$"{winner}: end"], silos.Received);
        Assert.All(errors.OfType<Exception>(), error =>
            Assert.StartsWith($"The id 'deadline' belongs to the grain script/{winner},", error.Message));

        Task WriteAsync(ScriptGrain grain) => call switch
        {
            "set" => grain.Jobs.SetAsync(grain.JobOf("end"), Hour, "deadline"),
            "replace" => grain.Jobs.ReplaceAsync(grain.JobOf("end"), Hour, "deadline"),
            "debounce" => grain.Jobs.DebounceAsync(grain.JobOf("end"), Hour, "deadline"),
            "enqueue" => grain.Jobs.EnqueueAsync(grain.JobOf("end"), "deadline"),
            _ => grain.Jobs.RepeatAsync(grain.JobOf("end"), new() { Cron = "0 1 * * *", TimeZone = "UTC" }, "deadline"),
        };
    }

    [Fact]
    public async Task Another_grain_can_take_an_id_after_a_success_but_not_that_of_a_dead_job()
    {
        await using var silos = await TwoSilos.StartAsync(
            builder => builder.AddGrainJob<Close>(new() { Retries = RetryPlan.None }));
        await silos.RunAsync("a", grain => grain.Jobs.SetAsync(grain.JobOf("end"), Hour, "round"));
        await silos.Server.AdvanceAsync(Hour);

        await silos.RunAsync("b", grain => grain.Jobs.SetAsync(grain.JobOf("broken"), Hour, "round"));
        await silos.Server.AdvanceAsync(Hour);

        Assert.Equal(["a: end", "b: broken"], silos.Received);
        await Assert.ThrowsAsync<InvalidOperationException>(
            () => silos.RunAsync("c", grain => grain.Jobs.SetAsync(grain.JobOf("end"), Hour, "round")));
    }
}
