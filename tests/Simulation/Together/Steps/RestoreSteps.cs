using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Front;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Together;

/// <summary>Pauses the routes, makes a backup, cancels or deletes jobs by mistake, and restores them. Checks the rule
/// <c>together-restore</c>: each of these jobs is back.</summary>
internal sealed class RestoreSteps(Shop shop, ControlSteps controls)
{
    private const int WaitsMax = 3;
    private static readonly Counter Judged = Counter.Judged("together-restore");

    private Tenant Tenant => shop.Tenant;

    public async Task RestoreAsync()
    {
        foreach (var route in shop.Routes)
        {
            await controls.PauseAsync(route);
        }

        if (!await AwaitAttemptsAsync())
        {
            return;
        }

        var askedUs = shop.NowUs;
        var pages = await new BackupSteps(Tenant).ReadBackupAsync();
        var action = shop.Draws.Chance(1, 2) ? BulkKind.Cancel : BulkKind.Delete;
        var listed = shop.Listed.ConvertAll(static job => job.Id);
        var removed = await new OperationSteps(shop).RemoveAsync(action);
        var unlisted = shop.Listed.FindAll(job => !listed.Contains(job.Id) && job.State == JobStatus.Cancelled);
        shop.Schedule.Idle.Add(shop.Since(askedUs));
        if (shop.Draws.Chance(2, 3))
        {
            await controls.ResumeAllAsync();
        }

        var request = await WriteAsync(pages);
        var after = await shop.ListAsync();

        // The backup may also have a job that the schedule has created after the list.
        removed.AddRange(unlisted.Where(job => after[job.Id].Version != job.Version)
            .Select(job => (shop.Ledger.Current[job.Id], job)));
        foreach (var (promise, before) in removed)
        {
            NoteRestored(promise, before, after.GetValueOrDefault(before.Id), request);
        }

        shop.Compare(after);
    }

    /// <summary>Waits until the list shows exactly what the backup will have.</summary>
    private async Task<bool> AwaitAttemptsAsync()
    {
        for (var count = 0; count < WaitsMax; count++)
        {
            await shop.ReadAllAsync();
            if (!shop.Listed.Exists(static job => job.State == JobStatus.Running || job.Successor is not null))
            {
                return true;
            }

            await Tenant.Cluster.PauseAsync(300, 300);
        }

        return false;
    }

    private async Task<Period> WriteAsync(List<BackupReply> pages)
    {
        var askedUs = shop.NowUs;
        var versions = new RestoreSpec
        {
            Database = Tenant.Database,
            Offset = pages.Max(static page => page.Offset),
            RestoresCancelled = true,
            HasStayedStopped = true,
        };
        var parts = pages.Where(static page => page is { Kind: "jobs", Count: > 0 })
            .Select(page => versions with { Data = page.Data });
        foreach (var part in parts.Prepend(versions))
        {
            Tenant.Expect(await Tenant.InsistAsync(node => node.Backups.RestoreAsync(part)));
        }

        return shop.Since(askedUs);
    }

    private void NoteRestored(Promise promise, Job before, Job? after, Period request)
    {
        var isBack = after is { State: not JobStatus.Cancelled } && after.TriggerTimeMs == before.TriggerTimeMs;
        Tenant.Require(isBack, "together-restore", $"{promise} is {after?.State} after its restore");
        shop.World.Count(Judged);
        if (isBack)
        {
            new ChangeSteps(shop).Revive(JobOperation.Restore, promise, before, after!.Version, request);
        }
    }
}
