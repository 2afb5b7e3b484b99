namespace TimeMachine.Api.Tests.Erasure;

/// <summary>What a user has written and removed leaves all files of all nodes within <c>ErasureDays</c>.</summary>
public sealed class ErasureTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromDays(DiskCluster.ErasureDays);

    /// <summary>A pass begins each twelve hours, so the removal comes just before one, or just after one.</summary>
    [Theory]
    [InlineData(1, 1, 11.5, false)]
    [InlineData(1, 2, 0.5, true)]
    [InlineData(3, 3, 11.5, false)]
    [InlineData(3, 4, 0.5, true)]
    public async Task No_file_holds_a_marker_after_the_erasure(
        int nodeCount, int seed, double idleHours, bool hasNeighbour)
    {
        await using var api = await MarkedApi.StartAsync(nodeCount, seed);
        var tour = new MarkedTour(api);
        api.Cluster.Pass(TimeSpan.FromHours(idleHours));
        if (hasNeighbour)
        {
            await AddNeighbourAsync(api);
        }

        await tour.UseEverythingAsync();
        var stored = api.FindMarkers();

        await tour.RemoveEverythingAsync();
        api.Cluster.ChangeLeader();

        Assert.True(api.Fields.Unmarked.Count == 0, $"Add to the tour: {string.Join(", ", api.Fields.Unmarked)}");
        Assert.Superset(new HashSet<string> { "meta in log", "meta in data.z", "error in history" }, stored);
        ShouldBeErased(api);
    }

    [Fact]
    public async Task A_failure_leaves_the_history_of_a_route_that_stays_in_use()
    {
        await using var api = await MarkedApi.StartAsync(nodeCount: 1, seed: 5);
        await api.OkAsync("PUT /database/shop", """{"dead_retention_ms":60000}""");
        await AddNeighbourAsync(api);
        await api.OkAsync("PUT /job/shop/mails/~id", """{"route":"mail","delay_ms":0,"meta":"refuse ~address"}""");
        api.Cluster.Run(TimeSpan.FromSeconds(1));

        api.Cluster.Pass(TimeSpan.FromMinutes(12));

        Assert.Superset(new HashSet<string> { "id in history", "address in history" }, api.FindMarkers());
        ShouldBeErased(api);
        Assert.NotEmpty((await api.OkAsync("GET /activity/shop/history?route=mail"))["attempts"]!.AsArray());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task An_id_leaves_a_lane_that_does_not_move(int nodeCount)
    {
        await using var api = await MarkedApi.StartAsync(nodeCount, seed: 7);
        await AddNeighbourAsync(api);
        for (var job = 0; job < 20; job++)
        {
            // The first job holds the place, and the lane's row lists eight more.
            var id = job == 9 ? "{lane}~id" : $"{{lane}}{job}";
            await api.OkAsync(
                "POST /job/shop/mails",
                $$"""{"id":"{{id}}","route":"mail","lane":{"key":"lane"},"delay_ms":86400000000}""");
        }

        api.Cluster.Pass(TimeSpan.FromHours(1));
        await api.OkAsync("POST /operation/shop", """{"action":"delete","filter":{"id_prefix":"{lane}~"}}""");
        api.Cluster.Run(TimeSpan.FromSeconds(2));

        ShouldBeErased(api);
        Assert.Equal(18, (int)(await api.OkAsync("GET /count/shop/lanes"))["lanes"]![0]!["waiting_count"]!);
    }

    /// <summary>Adds a database without markers, which has a waiting job and stays in use.</summary>
    private static async Task AddNeighbourAsync(MarkedApi api)
    {
        await api.OkAsync("PUT /route/shop/mail", """{"webhook_url":"https://shop.example","keep_responses":true}""");
        await api.OkAsync("PUT /schedule/shop/mails/hourly", """{"route":"mail","every_ms":3600000,"meta":1}""");
        await api.OkAsync("PUT /job/shop/mails/later", """{"route":"mail","delay_ms":86400000000}""");
    }

    /// <summary>Lets the limit pass. Once a node's metric says that the markers have left, they must have.</summary>
    private static void ShouldBeErased(MarkedApi api)
    {
        var removedAt = api.Cluster.Time.GetUtcNow();
        var waiting = api.Cluster.Nodes.ToList();
        var findings = new List<string>();
        api.Cluster.Pass(Limit, afterStep: () =>
        {
            Assert.All(api.Cluster.Nodes, static node => Assert.InRange(node.ErasureAge, TimeSpan.Zero, Limit));
            foreach (var node in waiting.FindAll(node => node.ErasureAge < api.Cluster.Time.GetUtcNow() - removedAt))
            {
                Note(api.Markers.FindIn(node), $"When the metric of node {node.Core.Self} denied it");
                waiting.Remove(node);
            }
        });

        Note(api.FindMarkers(), "After the limit");
        Assert.True(findings.Count == 0, string.Join('\n', findings));

        void Note(SortedSet<string> markers, string when)
        {
            if (markers.Count > 0)
            {
                findings.Add($"{when}, the files had these markers: {string.Join(", ", markers)}");
            }
        }
    }
}
