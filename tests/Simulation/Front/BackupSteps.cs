using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Front;

/// <summary>Backs up a database, deletes its schedules, jobs and route, and restores them.</summary>
internal sealed class BackupSteps(Tenant tenant)
{
    /// <summary>Each kind needs those before it.</summary>
    private static readonly string[] Kinds = ["databases", "routes", "jobs", "schedules"];

    private static readonly Counter Judged = Counter.Judged("front-restore");

    public async Task RestoreAsync()
    {
        if (await ListSchedulesAsync() is not { } schedules)
        {
            return;
        }

        var jobs = await ListJobsAsync();
        var pages = await ReadBackupAsync();
        if (await new BulkSteps(tenant).RunAsync(new BulkSpec { Action = BulkKind.Delete, IsForAll = true }) is null)
        {
            return;
        }

        await DeleteAsync(schedules);
        Require((await ListJobsAsync()).Count == 0, "jobs are left after the delete");
        await FillWithoutLossAsync(pages);
        await RestoreAsync(pages);
        Require((await ListJobsAsync()).SequenceEqual(jobs), "the restored jobs have other ids, versions or lanes");
        await new SearchSteps(tenant).ListAsync();
        if (await ListSchedulesAsync() is { } restored)
        {
            Require(restored.SequenceEqual(schedules), $"{restored.Count} of {schedules.Count} schedules are back");
            tenant.Cluster.World.Count(Judged);
        }
    }

    public async Task<List<BackupReply>> ReadBackupAsync()
    {
        var pages = new List<BackupReply>();
        do
        {
            var cursor = pages.LastOrDefault()?.Cursor;
            pages.Add(tenant.Expect(await tenant.InsistAsync(node => node.Backups.ReadAsync(tenant.Database, cursor))));
        }
        while (pages[^1].Cursor is not null);

        return pages;
    }

    private async Task DeleteAsync(List<(string Collection, string Id)> schedules)
    {
        foreach (var (collection, id) in schedules)
        {
            var name = new CollectionName(tenant.Database, collection);
            var once = tenant.NewOptions();
            await tenant.InsistAsync(node => node.Schedules(name).DeleteAsync(id, once));
        }

        // A delete remembers that a vnode has not answered, so each try needs a new key.
        await tenant.InsistAsync(
            node => node.Routes(tenant.Database).DeleteAsync(Tenant.Route, force: false, tenant.NewOptions()));
    }

    private async Task RestoreAsync(List<BackupReply> pages)
    {
        var offset = pages.Max(static page => page.Offset);
        var versions = new RestoreSpec { Database = tenant.Database, Offset = offset, IsNewCluster = true };
        var parts = Kinds.SelectMany(kind => pages.Where(page => page.Kind == kind && page.Count > 0))
            .Select(page => versions with { Data = page.Data });
        foreach (var part in parts.Prepend(versions))
        {
            tenant.Expect(await tenant.InsistAsync(node => node.Backups.RestoreAsync(part)));
        }
    }

    /// <summary>The records were deleted on purpose, so a fill must bring none of them back.</summary>
    private async Task FillWithoutLossAsync(List<BackupReply> pages)
    {
        var offset = pages.Max(static page => page.Offset);
        var common = new FillSpec { Database = tenant.Database, BegunAtMs = 1, Offset = offset };
        var parts = pages.Where(static page => page.Count > 0).Select(page => common with { Data = page.Data });
        foreach (var part in parts.Append(common with { IsComplete = true }))
        {
            var reply = tenant.Expect(await tenant.InsistAsync(node => node.Fills.FillAsync(part)));
            Require(reply is { FilledCount: 0, Losses: [] }, "a fill has found a loss in an intact cluster");
        }
    }

    private async Task<List<(string Id, long Version, bool HasLane)>> ListJobsAsync()
    {
        var jobs = await new SearchSteps(tenant).ReadAllAsync(tenant.Orders, JobStatus.Scheduled);
        return jobs.ConvertAll(static job => (job.Id, job.Version, job.Lane is not null));
    }

    /// <returns>Null if a page was refused.</returns>
    private async Task<List<(string Collection, string Id)>?> ListSchedulesAsync()
    {
        var query = new PageQuery();
        var all = new List<(string Collection, string Id)>();
        do
        {
            if (await tenant.TryAsync(node => node.Schedules(tenant.Orders).ListAllAsync(query)) is not { } page)
            {
                return null;
            }

            all.AddRange(tenant.Expect(page).Schedules.Select(static one => (one.Collection, one.Spec.Id)));
            query = query with { Cursor = page.Cursor };
        }
        while (query.Cursor is not null);

        return all;
    }

    private void Require(bool holds, string otherwise) => tenant.Require(holds, "front-restore", otherwise);
}
