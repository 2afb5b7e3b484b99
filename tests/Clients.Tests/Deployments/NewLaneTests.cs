namespace TimeMachine.Clients.Tests.Deployments;

/// <summary>A type's schedule gets another lane, and so another id. Without a lane, its id is "report".</summary>
public sealed class NewLaneTests : DeploymentTestBase
{
    public static TheoryData<string?, string?> Changes { get; } =
        new() { { null, "ada" }, { "ada", "bob" }, { "ada", null } };

    [Theory]
    [MemberData(nameof(Changes))]
    public async Task The_new_schedule_begins_when_the_old_one_ends(string? oldKey, string? newKey)
    {
        var old = await StartAsync(WithLane(oldKey));
        var next = await StartAsync(WithLane(newKey));
        var during = await ListAsync();

        await old.StopAsync();
        await next.RunRoundAsync();

        Assert.Equal([oldKey ?? "report"], during);
        Assert.Equal([newKey ?? "report"], await ListAsync());
    }

    [Theory]
    [MemberData(nameof(Changes))]
    public async Task An_operators_pause_lasts_until_the_old_schedule_is_resumed(string? oldKey, string? newKey)
    {
        await DeployAsync(WithLane(oldKey));
        await Schedules.PauseAsync(oldKey ?? "report");
        var next = await StartAsync(WithLane(newKey));
        var during = await ListAsync();

        await Schedules.ResumeAsync(oldKey ?? "report");
        await next.RunRoundAsync();

        Assert.Equal([oldKey ?? "report"], during);
        Assert.Equal([newKey ?? "report"], await ListAsync());
        Assert.Contains(next.Log, line => line.Contains("is created after the paused", StringComparison.Ordinal));
    }

    private static Action<TimeMachineBuilder> WithLane(string? key) => builder => builder.AddJobType<Report>(
        () => { }, new() { Route = Hook, Lane = _ => key, Schedule = new(new Report(), Daily) });

    private async Task<List<string>> ListAsync() => await Schedules.ListAsync().Select(one => one.Id).ToListAsync();
}
