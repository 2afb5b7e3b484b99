namespace TimeMachine.Clients.Tests.Testing;

/// <summary>The lock of an exclusive group is stored as a job, but no bulk operation covers it.</summary>
public sealed class LockOperationTests : IAsyncLifetime
{
    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    private TimeMachineTestServer _cluster = null!;
    private RestProbe _rest = null!;

    private JobsClient Locks => _cluster.Client.Jobs(ClusterLock.Home);

    public async ValueTask InitializeAsync()
    {
        _cluster = await TimeMachineTestServer.StartAsync();
        _rest = new(_cluster);
        await _cluster.Client.Routes().PutAsync(ClusterLock.Home, RouteSpec.ForWorkers);
        await _cluster.Client.Routes().PutAsync("scan", RouteSpec.ForWorkers);
        await _cluster.Client.Jobs("scan").CreateAsync(new() { Id = "next", Route = "scan", Meta = "1", Delay = Day });
        for (var group = 0; group < 20; group++)
        {
            await Locks.CreateAsync(new() { Id = $"group-{group}", Route = ClusterLock.Home, Meta = "1", Delay = Day });
        }
    }

    public ValueTask DisposeAsync()
    {
        _rest.Dispose();
        return _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData("""{"action":"cancel","filter":{"states":["scheduled"]}}""")]
    [InlineData("""{"action":"cancel","all":true,"limit":1}""")]
    [InlineData("""{"action":"delete","all":true}""")]
    [InlineData("""{"action":"run","all":true}""")]
    [InlineData("""{"action":"move","all":true,"by_ms":-1000}""")]
    public async Task An_operation_on_all_jobs_neither_counts_nor_changes_locks(string request)
    {
        var before = await ListLocksAsync();

        var started = await _rest.SendAsync("POST", "/operation/default", request);
        await _cluster.AdvanceAsync(TimeSpan.FromSeconds(5));

        var ended = await _rest.GetAsync($"/operation/default/{started["id"]}");
        Assert.Equal(before, await ListLocksAsync());
        Assert.Equal("done 1 1 0", $"{ended["state"]} {ended["expected"]} {ended["changed"]} {ended["skipped"]}");
    }

    [Theory]
    [InlineData("collection")]
    [InlineData("route")]
    public async Task An_operation_that_names_the_locks_is_refused(string field)
    {
        var request = $$$"""{"action":"cancel","filter":{"{{{field}}}":"{{{ClusterLock.Home}}}"}}""";

        var refusal = await _rest.SendAsync("POST", "/operation/default", request, status: 400);

        Assert.Contains("cancel it by its id", refusal.ToJsonString(), StringComparison.Ordinal);
    }

    private async Task<List<string>> ListLocksAsync() =>
        await Locks.ListAsync().Select(job => $"{job.Id} {job.State} {job.Version}").Order().ToListAsync();
}
