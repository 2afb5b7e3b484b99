using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.EndToEnd;

public sealed class RealDefectTests(DefectiveCluster cluster) : IClassFixture<DefectiveCluster>
{
    private const string Job = """{"delay_ms":3600000,"route":"hook","meta":1}""";

    [Theory]
    [InlineData("IJobsGrain.CreateManyAsync", "POST", "/job/shop/c/batch", $"[{Job}]", "E017")]
    [InlineData("IVnodeGrain.CallAsync", "POST", "/job/shop/c", Job, "E017")]
    [InlineData("IVnodeGrain.CallAsync", "POST", "/job/shop/c/batch", $"[{Job}]", "E017")]
    [InlineData("IVnodeGrain.CallAsync", "GET", "/count/shop", null, "E090")]
    [InlineData("INodeGrain.CountDatabaseAsync", "GET", "/database/shop", null, "E090")]
    [InlineData("INodeGrain.ReadActivityAsync", "GET", "/activity/shop", null, "E090")]
    [InlineData("INodeGrain.ReadWorkersAsync", "GET", "/activity/shop/workers", null, "E090")]
    public async Task A_defect_in_a_grain_of_any_node_is_a_500(
        string grainMethod, string method, string path, string? body, string code)
    {
        cluster.Break(grainMethod);

        // A node does not call the grain of a vnode that it leads, so the request may have to be repeated.
        var poll = new Poll();
        ApiAnswer answer;
        do
        {
            answer = await cluster.SendOnceAsync(method, path, body, []);
            await poll.PauseAsync("No grain has thrown.");
        }
        while (!cluster.HasThrown);

        Assert.Equal((500, code), (answer.Status, answer.Code));
    }
}
