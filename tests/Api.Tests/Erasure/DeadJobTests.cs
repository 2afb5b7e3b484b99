using TimeMachine.Core.Loop;

namespace TimeMachine.Api.Tests.Erasure;

/// <summary>Dead jobs stay until someone decides, unless their database has a retention.</summary>
public sealed class DeadJobTests
{
    private const string Hook = """{"webhook_url":"https://shop.example"}""";
    private const string Refused = """{"route":"hook","delay_ms":0,"meta":"refuse ~meta"}""";

    [Theory, Extended]
    [InlineData(1)]
    [InlineData(3)]
    public async Task They_outlast_those_of_a_database_with_a_retention(int nodeCount)
    {
        await using var api = await MarkedApi.StartAsync(nodeCount, seed: 1);
        await api.OkAsync("PUT /database/brief", """{"dead_retention_ms":604800000}""");
        foreach (var database in (string[])["shop", "brief"])
        {
            await api.OkAsync($"PUT /route/{database}/hook", Hook);
            await api.OkAsync($"PUT /job/{database}/c/refused", Refused);
            await api.OkAsync($"PUT /route/{database}/gone", Hook);
            await api.OkAsync($"PUT /job/{database}/c/lost", """{"route":"gone","delay_ms":1000}""");
            await api.OkAsync($"DELETE /route/{database}/gone?force=true");
        }

        api.Cluster.Run(TimeSpan.FromSeconds(3));
        api.Cluster.Pass(TimeSpan.FromHours(2));
        Assert.Equal(4, CountReported(api));

        api.Cluster.Pass(TimeSpan.FromDays(7.1));

        Assert.Equal(2, (int)(await api.OkAsync("GET /count/shop?state=dead"))["total"]!);
        Assert.Equal(0, (int)(await api.OkAsync("GET /count/brief"))["total"]!);
        Assert.Equal(2, CountReported(api));
        Assert.Null((await api.OkAsync("GET /database/shop"))["effective"]!["dead_retention_ms"]);
    }

    [Fact]
    public async Task Their_database_names_them_when_it_is_full_or_deleted_and_is_erased_after_them()
    {
        await using var api = await MarkedApi.StartAsync(nodeCount: 1, seed: 2);
        await api.OkAsync("PUT /route/~db/hook", Hook);
        await api.OkAsync("PUT /job/~db/c/~id", Refused);
        api.Cluster.Run(TimeSpan.FromSeconds(1));
        await api.OkAsync("PUT /database/~db", """{"job_bytes_max":1}""");

        var full = await api.RefusalAsync("PUT /job/~db/c/next", Refused);
        await api.OkAsync("DELETE /route/~db/hook");
        var inUse = await api.RefusalAsync("DELETE /database/~db");
        await api.OkAsync("POST /operation/~db", """{"action":"delete","filter":{"states":["dead"]}}""");
        api.Cluster.Run(TimeSpan.FromSeconds(2));
        await api.OkAsync("DELETE /database/~db");
        api.Cluster.Pass(TimeSpan.FromDays(DiskCluster.ErasureDays));

        Assert.Matches("E052.*dead and unknown jobs", full);
        Assert.Matches("E054.*dead or unknown jobs", inUse);
        Assert.Empty(api.FindMarkers());
    }

    private static long CountReported(MarkedApi api) =>
        api.Cluster.Nodes.Sum(static node => NodeReports.Of(node.Loop, isStopping: false).DeadJobCount);
}
