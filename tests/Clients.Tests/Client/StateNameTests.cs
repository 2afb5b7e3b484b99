using System.Text.Json;

namespace TimeMachine.Clients.Tests.Client;

/// <summary>The enums have the words of the guide, while REST and stored JSON have their own.</summary>
public sealed class StateNameTests
{
    private static readonly Audit Job = new(JobState.Running, JobState.Succeeded, CancelOutcome.Succeeded);

    [Fact]
    public async Task Each_state_is_understood_by_the_node_and_by_the_client()
    {
        await using var server = await TimeMachineTestServer.StartAsync();
        var all = Enum.GetValues<JobState>();

        var count = await server.Client.CountAsync(new JobSearch { States = all });

        Assert.Equal(all, count.States.Keys.Order());
        foreach (var state in all)
        {
            Assert.Empty(await server.Client.Jobs("audits").ListAsync(new JobFilter { State = state }).ToListAsync());
        }

        Assert.Equal(
            """["claimed","delivered"]""",
            JsonSerializer.Serialize<IReadOnlyList<JobState>>([Job.Before, Job.After], ClientJson.Default.Options));
    }

    [Theory]
    [InlineData("""{"before":"Claimed","after":"Delivered","cancel":"Delivered"}""")]
    [InlineData("""{"before":"claimed","after":"delivered","cancel":"delivered"}""")]
    [InlineData("""{"before":"Claimed","after":"Delivered","cancel":3}""")]
    public async Task The_data_of_a_job_keeps_its_stored_names(string meta)
    {
        await using var app = await TestApplication.StartAsync(builder => builder.AddJob<Audit>("audits", "hook"));
        var stored = app.Cluster.Client.Jobs("audits");
        await stored.CreateAsync(new JobSpec { Id = "old", Route = "hook", Meta = meta, Delay = TimeSpan.FromDays(1) });

        await app.Jobs.ScheduleAsync(Job, TimeSpan.FromDays(1), "new");

        Assert.Equal(Job, (await app.Jobs.GetAsync<Audit>("old"))!.Data);
        Assert.Equal(
            """{"before":"Claimed","after":"Delivered","cancel":"Delivered"}""", (await stored.GetAsync("new"))!.Meta);
    }

    private sealed record Audit(JobState Before, JobState After, CancelOutcome Cancel);
}
