using TimeMachine.Clients.Tests.Typed;
using TimeMachine.EntityFrameworkCore;
using static TimeMachine.Clients.Tests.EntityFrameworkCore.TenantApplication;

namespace TimeMachine.Clients.Tests.EntityFrameworkCore;

public sealed class ExclusiveOutboxTests
{
    [Fact]
    public async Task A_job_from_the_outbox_waits_for_the_running_job_of_its_group()
    {
        const int BackupCount = 20;
        var inbox = new Inbox();
        var backups = new Inbox();
        var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var app = new TenantApplication();
        await app.StartAsync(
            builder => builder.AddOutbox<TenantDb>(TimeSpan.FromMilliseconds(20))
                .AddJobType<Scan>(ScanAsync, new() { Name = "scan", Exclusive = "library" })
                .AddJobType<Cleanup>(() => inbox.Enqueue("cleanup"), new() { Name = "cleanup", Exclusive = "library" })
                .AddJobType<Backup>(() => backups.Enqueue("backup"), new() { Name = "backup" }),
            isStepped: false);
        await SaveAsync(new Scan());
        await UntilAsync(() => Task.FromResult(!inbox.IsEmpty));

        // The backups measure the time in which a job that did not wait would begin.
        await SaveAsync(new Cleanup());
        for (var count = 1; count <= BackupCount; count++)
        {
            await SaveAsync(new Backup());
            await UntilAsync(() => Task.FromResult(backups.Count >= count));
        }

        end.SetResult();
        await UntilAsync(() => Task.FromResult(inbox.Count == 3));

        Assert.Equal(["scan begins", "scan ends", "cleanup"], inbox);

        async Task ScanAsync(CancellationToken token)
        {
            inbox.Enqueue("scan begins");
            await end.Task.WaitAsync(token);
            inbox.Enqueue("scan ends");
        }

        async Task SaveAsync(object job)
        {
            await using var db = new TenantDb(app.OptionsOf<TenantDb>(Default));
            app.Services.GetRequiredService<JobOutboxFactory>().For(db).Schedule(job, TimeSpan.Zero);
            await db.SaveChangesAsync();
        }
    }

    private sealed record Scan;

    private sealed record Cleanup;

    private sealed record Backup;
}
