using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Node;
using TimeMachine.Core.Tests.Jobs;

namespace TimeMachine.Core.Tests.Losses;

/// <summary>The backup of one vnode.</summary>
internal sealed record ABackup(UnixMs BegunAt, LogIndex Offset, BackupPage Jobs, BackupPage Schedules);

/// <summary>The steps of an operator who backs up, recovers and fills a vnode.</summary>
internal static class FillSteps
{
    public const long DayMs = 86_400_000;

    public static ABackup BackUp(this AVnode vnode)
    {
        var all = new ListRange("", "");
        var jobs = new ListBackupRows { Range = all };
        var schedules = new ListSchedules { Range = all };
        var lanes = new ListFixedLanes { Range = all };
        var jobBytes = BackupPage.Encode(
            jobs.Read(vnode.Machine).Last()!.Value.BodyOf(jobs)!.Items,
            new VNodeId(0),
            lanes.Read(vnode.Machine).Last()!.Value.BodyOf(lanes)!.Items);
        var scheduleBytes = BackupPage.Encode(schedules.Read(vnode.Machine).Last()!.Value.BodyOf(schedules)!.Items);
        var backup = new ABackup(vnode.Now, vnode.Machine.Numbered, PageOf(jobBytes), PageOf(scheduleBytes));
        vnode.Now += 1;
        return backup;
    }

    /// <summary>Returns the vnode after a recovery without a survivor.</summary>
    public static AVnode Recovered(this AVnode lost)
    {
        var vnode = new AVnode { Now = lost.Now, RequestCount = lost.RequestCount };
        vnode.Apply(new RestartVNode { Time = vnode.Now, NumbersFrom = new LogIndex(1L << 30) });
        return vnode;
    }

    /// <summary>Returns the requests of a fill, without its end.</summary>
    public static List<FillVNode> RequestsOf(this AVnode vnode, ABackup backup)
    {
        var fill = vnode.FillOf(backup);
        return
        [
            .. fill.RequestsForLanes(backup.Jobs),
            .. fill.RequestsForJobs(backup.Jobs),
            .. fill.RequestsForSchedules(backup.Schedules),
        ];
    }

    /// <returns>The number of rows that were written.</returns>
    public static int Fill(this AVnode vnode, ABackup backup) =>
        vnode.Send([.. vnode.RequestsOf(backup), .. vnode.FillOf(backup).RequestsForEnd()]);

    /// <inheritdoc cref="Fill"/>
    public static int Send(this AVnode vnode, List<FillVNode> requests)
    {
        var answers = requests.ConvertAll(request => vnode.Apply(request.ToCommand(vnode.Now, default)));
        Assert.All(answers, static answer => Assert.Equal(ErrorCode.None, answer.Code));
        return answers.Sum(static answer => answer.RestoredCount);
    }

    /// <summary>Lets the retention of all finished jobs end, and merges the store.</summary>
    public static void EndRetention(this AVnode vnode)
    {
        var ended = vnode.Now + 60_000;
        while (vnode.Machine.PurgeFilter.DeadFloor < ended)
        {
            vnode.Now += 600_000;
            vnode.AdvanceFinishedFloor(vnode.Now, vnode.Now);
        }

        vnode.Purge();
    }

    public static JobRestore RestoreOf(this AVnode vnode, ABackup backup) => new()
    {
        Case = RestoreCase.InUse,
        Now = vnode.Now,
        Numbered = backup.Offset,
        VNodeCount = 1,
        Routes = new RouteTable(),
    };

    private static LossFill FillOf(this AVnode vnode, ABackup backup)
    {
        var fill = new LossFill(vnode.RestoreOf(backup), backup.BegunAt);
        fill.Reads().ForEach(read => fill.OnRead(read, read.Read(vnode.Machine).BodyOf(read)!));
        return fill;
    }

    private static BackupPage PageOf(byte[] bytes)
    {
        Assert.Equal(ErrorCode.None, BackupPage.TryRead(bytes, out var page));
        return page!;
    }
}
