using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Front;

/// <summary>Lets each tenant take random steps while the faults last, and every step once in calm.</summary>
internal sealed class FrontScript : IChecker
{
    private const int TenantCount = 3;

    /// <summary>An operator's last stop, and the restart after it, end within this time after the faults.</summary>
    private const long SettleMs = 30_000;

    private readonly FrontCluster _cluster;
    private readonly List<Tenant> _tenants;

    public FrontScript(FrontCluster cluster)
    {
        _cluster = cluster;
        _tenants = [.. Enumerable.Range(1, TenantCount).Select(number => new Tenant(cluster, $"shop-{number}"))];
        _ = cluster.Run.Tasks.Start(RunAsync);
    }

    public void AfterEvent(World world, int address)
    {
        // Each step checks its own rules.
    }

    /// <summary>Called only if the script has not ended the run.</summary>
    public void AtEnd(World world) => world.Violate(
        "routine-stuck", string.Join("; ", _tenants.Select(static tenant => $"{tenant.Database}: {tenant.LastError}")));

    private static Func<Task>[] StepsOf(Tenant tenant)
    {
        var jobs = new JobSteps(tenant);
        var searches = new SearchSteps(tenant);
        var bulk = new BulkSteps(tenant);
        var records = new RecordSteps(tenant);
        return
        [
            jobs.CreateBatchAsync, jobs.GatherAsync, jobs.ChangeAsync, searches.ListAsync, searches.FindAsync,
            searches.CountAsync, bulk.MoveAsync, bulk.CancelAsync, records.FillQuotaAsync, records.UseKeyAsync,
            records.PatchRouteAsync, new ScheduleSteps(tenant).BackfillAsync, new BackupSteps(tenant).RestoreAsync,
            records.RemoveRecordsAsync, bulk.CancelDirectlyAsync,
        ];
    }

    private async Task RunAsync()
    {
        var tasks = _cluster.Run.Tasks;
        var operators = tasks.Start(new DrainOperators(_cluster).RunAsync);
        await Task.WhenAll([operators, .. _tenants.Select(tenant => tasks.Start(() => WorkAsync(tenant)))]);
        await _cluster.PauseAsync(SettleMs, SettleMs);
        _cluster.IsCalm = true;
        foreach (var step in StepsOf(_tenants[0]))
        {
            await step();
        }

        foreach (var tenant in _tenants)
        {
            await new JobSteps(tenant).CreateAloneAsync();
            await new SearchSteps(tenant).ListAsync();
        }

        await new JobSteps(_tenants[0]).CreateUnansweredAsync();
        await new SearchSteps(_tenants[0]).ListAsync();
        foreach (var tenant in _tenants)
        {
            await new SearchSteps(tenant).FindOnBusyNodesAsync();
        }

        _cluster.World.Stop();
    }

    private async Task WorkAsync(Tenant tenant)
    {
        var steps = StepsOf(tenant);
        await new RecordSteps(tenant).PutRouteAsync();
        while (!_cluster.AreFaultsOver)
        {
            // The first three steps change jobs, and are drawn more often.
            await steps[_cluster.Draws.Index(_cluster.Draws.Chance(1, 2) ? 3 : steps.Length)]();
            await _cluster.PauseAsync(0, 10_000);
        }
    }
}
