using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Front;

/// <summary>Runs bulk operations across all vnodes. Each is started through two nodes at once, and must run once.
/// </summary>
internal sealed class BulkSteps(Tenant tenant)
{
    private const long MoveMs = 1_000;
    private static readonly Counter Judged = Counter.Judged("front-operation");

    public async Task MoveAsync()
    {
        var (selector, ids) = tenant.DrawSelection();
        if (await RunAsync(new BulkSpec { Action = BulkKind.Move, Selector = selector, ByMs = MoveMs }) is not { } done)
        {
            return;
        }

        Require(done.ChangedCount == ids.Count, $"{done.ChangedCount} of {ids.Count} jobs are moved");
        foreach (var job in ids.Select(id => tenant.Waiting[id]).ToList())
        {
            tenant.Waiting[job.Id!] = job with { TriggerTimeMs = job.TriggerTimeMs + MoveMs };
        }

        await new SearchSteps(tenant).ListAsync();
    }

    /// <summary>The limit is divided among the vnodes, so only a list tells which jobs it has covered.</summary>
    public async Task CancelAsync()
    {
        var (selector, ids) = tenant.DrawSelection();
        var spec = new BulkSpec { Action = BulkKind.Cancel, Selector = selector, Limit = 1 + tenant.Draws.Index(20) };
        if (await RunAsync(spec) is not { } done)
        {
            return;
        }

        var left = await new SearchSteps(tenant).ReadAllAsync(tenant.Orders, JobStatus.Scheduled);
        var cancelled = ids.Except(left.Select(static job => job.Id)).ToList();
        var wanted = Math.Min(spec.Limit.Value, ids.Count);
        Require(cancelled.Count == done.ChangedCount, $"{cancelled.Count} jobs are gone, not {done.ChangedCount}");
        Require(
            done.ExpectedCount is null ? cancelled.Count <= wanted : cancelled.Count == wanted,
            $"{cancelled.Count} jobs are cancelled, not {wanted}");
        cancelled.ForEach(id => tenant.Waiting.Remove(id));
    }

    /// <summary>As in a client, only the first try may be direct.</summary>
    public async Task CancelDirectlyAsync()
    {
        var (selector, ids) = tenant.DrawSelection();
        var spec = new BulkSpec { Action = BulkKind.Cancel, Selector = selector, StartedBy = "operator" };
        var options = tenant.NewOptions();
        var first = await tenant.AnyNode.Bulk(tenant.Database).StartAsync(spec with { MayBeDirect = true }, options);
        if (first.Operation is { Id: null } done)
        {
            Require(done.ChangedCount == ids.Count, $"{done.ChangedCount} of {ids.Count} jobs are cancelled");
        }
        else if (Tenant.IsPassing(first) && !Tenant.IsUnknown(first))
        {
            return;
        }
        else
        {
            await FinishAsync(node => node.Bulk(tenant.Database).StartAsync(spec, options));
        }

        ids.ForEach(id => tenant.Waiting.Remove(id));
        await new SearchSteps(tenant).ListAsync();
    }

    /// <returns>The finished operation; null if both starts were refused.</returns>
    public Task<BulkOperation?> RunAsync(BulkSpec spec) => RunAsync(spec, tenant.Cluster.Doors);

    /// <returns>The finished operation; null if the start was refused at each of the doors.</returns>
    public async Task<BulkOperation?> RunAsync(BulkSpec spec, IEnumerable<FrontDoor> doors)
    {
        spec = spec with { StartedBy = "operator" };
        var options = tenant.NewOptions();
        var firsts = await Task.WhenAll(doors.Select(door => StartAsync(door.Grains)));
        tenant.Trace($"starts {spec.Action}: {string.Join(", ", firsts.Select(static reply => reply.Error?.Code))}");
        if (firsts.All(static reply => Tenant.IsPassing(reply) && !Tenant.IsUnknown(reply)))
        {
            return null;
        }

        return await FinishAsync(StartAsync);

        Task<BulkReply> StartAsync(FrontGrains node) => node.Bulk(tenant.Database).StartAsync(spec, options);
    }

    private async Task<BulkOperation?> FinishAsync(Func<FrontGrains, Task<BulkReply>> start)
    {
        var reply = tenant.Expect(await tenant.InsistAsync(start));
        while (reply.Operation is { State: not BulkStatus.Done, Id: { } id })
        {
            await tenant.Cluster.PauseAsync(1, 200);
            reply = tenant.Expect(await tenant.InsistAsync(node => node.Bulk(tenant.Database).GetAsync(id)));
        }

        tenant.Cluster.World.Count(Judged);
        return reply.Operation;
    }

    private void Require(bool holds, string otherwise) => tenant.Require(holds, "front-operation", otherwise);
}
