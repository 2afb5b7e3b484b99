using TimeMachine.Core.Loop;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Api.Tests.Erasure;

/// <summary>The nodes report a schedule that has lost its route, long before its next time.</summary>
public sealed class CutOffScheduleTests
{
    private const string Hook = """{"webhook_url":"https://shop.example"}""";
    private const string Yearly = """{"route":"hook","cron":"@yearly","meta":1}""";

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task It_counts_until_it_is_saved_again_paused_or_deleted(int nodeCount)
    {
        await using var api = await MarkedApi.StartAsync(nodeCount, seed: 1);
        await api.OkAsync("PUT /route/shop/hook", Hook);
        foreach (var path in (string[])["c/a", "c/b", "c/c", ReservedNames.Declarations + "/web"])
        {
            await api.OkAsync($"PUT /schedule/shop/{path}", Yearly);
        }

        long[] counts =
        [
            await CountAfterAsync("DELETE /route/shop/hook?force=true"),
            await CountAfterAsync("PUT /route/shop/hook", Hook),
            await CountAfterAsync("PUT /schedule/shop/c/a", Yearly),
            await CountAfterAsync("DELETE /schedule/shop/c/b"),
            await CountAfterAsync("POST /schedule/shop/c/c/pause"),
        ];

        Assert.Equal([3, 3, 2, 1, 0], counts);

        async Task<long> CountAfterAsync(string line, string? body = null)
        {
            await api.OkAsync(line, body);
            api.Cluster.Run(TimeSpan.FromSeconds(1));
            return api.Cluster.Nodes.Sum(
                static node => NodeReports.Of(node.Loop, isStopping: false).CutOffScheduleCount);
        }
    }
}
