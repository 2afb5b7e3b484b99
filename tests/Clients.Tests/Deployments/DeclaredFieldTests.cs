using System.Text.Json.Nodes;

namespace TimeMachine.Clients.Tests.Deployments;

/// <summary>An operator can see what the code declares, and what became of a change.</summary>
public sealed class DeclaredFieldTests : DeploymentTestBase
{
    private static readonly Action<TimeMachineBuilder> Limited =
        Code(Daily with { KeepLast = 3 }, Hook with { Concurrency = 2 });

    [Fact]
    public async Task The_list_of_applications_names_the_declared_fields()
    {
        await DeployAsync(Limited);

        var page = JsonNode.Parse((await Cluster.Client.SendAsync(new(HttpMethod.Get, "/application/default"))).Body)!;

        var shop = Assert.Single(page["applications"]!.AsArray())!;
        Assert.Equal("shop", (string?)shop["id"]);
        Assert.Equal("""["concurrency","webhook_url"]""", shop["routes"]![0]!["fields"]!.ToJsonString());
        Assert.Equal("""["cron","keep_last","meta","route"]""", shop["schedules"]![0]!["fields"]!.ToJsonString());
    }

    [Fact]
    public async Task A_pull_route_has_no_declared_address()
    {
        await DeployAsync(builder => builder.AddRoute("mail", RouteSpec.ForWorkers with { Concurrency = 2 }));

        var page = JsonNode.Parse((await Cluster.Client.SendAsync(new(HttpMethod.Get, "/application/default"))).Body)!;

        Assert.Equal("""["concurrency"]""", page["applications"]![0]!["routes"]![0]!["fields"]!.ToJsonString());
    }

    [Theory]
    [InlineData("/route/default/report", """{"concurrency":5}""", "concurrency")]
    [InlineData("/route/default/report", """{"concurrency":2,"rate_per_s":5,"keep_delivered":false}""", null)]
    [InlineData("/schedule/default/report/report", """{"keep_last":5}""", "keep_last")]
    [InlineData("/schedule/default/report/report", """{"jitter_ms":5}""", null)]
    public async Task A_change_is_told_if_the_next_start_undoes_it_and_that_start_logs_it(
        string path, string change, string? field)
    {
        await DeployAsync(Limited);

        var response = await Cluster.Client.SendAsync(new(HttpMethod.Patch, path, change));
        var next = await StartAsync(Limited);

        var resets = next.Notes.Where(line => line.Contains("to follow the code")).ToList();
        Assert.Equal(field is not null, response.Body.Contains($"The application 'shop' declares {field}"));
        Assert.Equal(field is null ? 0 : 1, resets.Count);
        Assert.All(resets, line => Assert.Contains($"{field} from 5 to", line));
    }
}
