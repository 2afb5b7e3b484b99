using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using ErrorCode = TimeMachine.Core.Primitives.ErrorCode;

namespace TimeMachine.Api.Tests.Erasure;

/// <summary>An idle vnode removes its old operations and counters. With a limit of a day, copies last six hours.
/// </summary>
public sealed class LeftoverTests : IAsyncLifetime
{
    private MarkedApi _api = null!;

    private JobStateMachine VNode => (JobStateMachine)_api.Cluster.Nodes[0].Core.Find(DiskCluster.VNode)!.Machine;

    public async ValueTask InitializeAsync() => _api = await MarkedApi.StartAsync(nodeCount: 1, seed: 1);

    public ValueTask DisposeAsync() => _api.DisposeAsync();

    [Fact]
    public async Task An_operation_is_listed_for_a_quarter_of_the_limit()
    {
        await StartOperationAsync();

        PassMinutes(359);
        Assert.Equal(1, await CountOperationsAsync());
        PassMinutes(2);

        Assert.Equal(0, await CountOperationsAsync());
    }

    [Fact]
    public async Task A_forgotten_operation_does_not_start_again()
    {
        await StartOperationAsync();
        var spec = VNode.AllOperations.Single().Spec;
        PassMinutes(361);

        var answer = _api.Cluster.Call(DiskCluster.VNode, new ChangeOperation(spec));

        Assert.Equal(ErrorCode.TooManyOperations, answer.Code);
        Assert.Empty(VNode.AllOperations);
    }

    [Fact]
    public async Task An_operation_outlasts_a_jump_of_the_clock_as_finished_jobs_do()
    {
        PassMinutes(11);
        await StartOperationAsync();

        _api.Cluster.Skip(TimeSpan.FromDays(365));
        PassMinutes(20);
        Assert.Equal(1, await CountOperationsAsync());
        PassMinutes(130);

        Assert.Equal(0, await CountOperationsAsync());
    }

    [Fact]
    public async Task The_names_of_many_collections_leave_the_counters_soon_after_their_jobs()
    {
        await _api.OkAsync("PUT /database/shop", """{"finished_retention_ms":60000}""");
        await _api.OkAsync("PUT /route/shop/mail", """{"webhook_url":"https://shop.example"}""");
        for (var collection = 0; collection < 200; collection++)
        {
            await _api.OkAsync($"PUT /job/shop/customer-{collection}/a", """{"route":"mail","delay_ms":0}""");
        }

        _api.Cluster.Run(TimeSpan.FromSeconds(2));
        PassMinutes(21);
        _api.Cluster.Run(TimeSpan.FromSeconds(30));

        Assert.Equal(0, VNode.VNode.Jobs.Index.Counters.Bytes);
    }

    private async Task StartOperationAsync() =>
        await _api.OkAsync("POST /operation/shop", """{"action":"delete","all":true}""");

    private async Task<int> CountOperationsAsync() =>
        (await _api.OkAsync("GET /operation/shop"))["operations"]!.AsArray().Count;

    private void PassMinutes(int count) => _api.Cluster.Pass(TimeSpan.FromMinutes(count));
}
