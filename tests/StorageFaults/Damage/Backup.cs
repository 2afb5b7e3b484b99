using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;

namespace TimeMachine.StorageFaults.Damage;

/// <summary>A backup of a node's jobs and schedules, in the product's pages.</summary>
/// <param name="BegunAt">When it began.</param>
/// <param name="LastSerial">The ledger's last request before it.</param>
/// <param name="Numbered">The highest log index in any of its versions.</param>
/// <param name="Pages">The encoded pages, in the order in which a restore sends them.</param>
internal sealed record Backup(UnixMs BegunAt, int LastSerial, LogIndex Numbered, List<byte[]> Pages)
{
    public static Backup Take(TrialNode node, Ledger ledger)
    {
        var begunAt = node.Wall;
        var jobs = node.ListAll(static range => new ListBackupRows { Range = range });
        var schedules = node.ListAll(static range => new ListSchedules { Range = range });
        List<byte[]> pages =
        [
            .. jobs.Select(static page => BackupPage.Encode(page.Items, page.VNode)),
            .. schedules.Select(static page => BackupPage.Encode(page.Items)),
        ];
        return new Backup(begunAt, ledger.NextSerial(), jobs.Max(static page => page.Numbered), pages);
    }

    /// <summary>Returns whether the backup has a job's current version.</summary>
    public bool Has(TrialJob job) => job.Serial < LastSerial;

    /// <summary>Fills the node's losses, with the steps of <c>tm backup restore --fill</c>.</summary>
    /// <returns>The names of the schedules that have come back paused.</returns>
    public List<string> Fill(TrialNode node, Ledger ledger)
    {
        var restore = new JobRestore
        {
            Case = RestoreCase.InUse,
            Now = node.Wall,
            Numbered = Numbered,
            VNodeCount = TrialMachine.VNodeCount,
            Routes = node.Loop.Core.Routes,
        };
        var fill = new LossFill(restore, BegunAt);
        foreach (var read in fill.Reads())
        {
            fill.OnRead(read, Send(read).BodyOf(read)!);
        }

        var paused = new List<string>();
        foreach (var bytes in Pages)
        {
            Invariant.Require(BackupPage.TryRead(bytes, out var page) == ErrorCode.None);
            fill.RequestsForJobs(page!).ForEach(request => Send(request));
            var restored = fill.RequestsForSchedules(page!).FindAll(request => Send(request).RestoredCount > 0);
            paused.AddRange(restored.Select(static request => request.Key.ToString()));
        }

        fill.RequestsForEnd().ForEach(request => Send(request));
        return paused;

        JobAnswer Send(KeyedCall call)
        {
            var requestId = call.IsRead ? RequestId.None : new RequestId((UInt128)ledger.NextSerial());
            var answer = node.Call(TrialJob.GroupOf(call.Key), call with { RequestId = requestId });
            return answer.IsOk ? answer : throw new InvariantViolationException($"The fill fails: {answer.Code}.");
        }
    }
}
