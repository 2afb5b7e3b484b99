using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Tests.Jobs;
using static TimeMachine.Core.Tests.Flow.SuccessorSteps;

namespace TimeMachine.Core.Tests.Flow;

/// <summary>A backup has both an unfinished version and its successor.</summary>
public sealed class SuccessorBackupTests
{
    private readonly AVnode _old = new();
    private readonly AVnode _new = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_work_and_its_successor_are_restored(bool isPostponed)
    {
        var claim = _old.BeginDaily();
        if (isPostponed)
        {
            _old.Apply(_old.PostponementOf(claim));
        }

        Restore(Backup(), into: _new);

        Assert.Equal(_old.Get("a")!.Successor, _new.Get("a")!.Successor);
        Assert.Equal(["today", "tomorrow"], _new.SendAll());
    }

    [Fact]
    public void A_successor_that_may_have_been_sent_since_the_backup_counts_as_attempted()
    {
        _old.PostponeDaily();
        _new.Now += 2 * DayMs;

        Restore(Backup(), into: _new);

        Assert.Equal(1, _new.Get("a")!.AttemptCount);
        Assert.Equal(["tomorrow"], _new.SendAll());
    }

    [Fact]
    public void Both_versions_come_back_after_a_cancel_and_the_newest_is_new()
    {
        _old.PostponeDaily();
        var page = Backup();
        var cancelled = _old.Get("a")!.Successor?.Version;
        _old.Ask(JobCommandKind.Cancel, "a");

        Restore(page, into: _old);

        Assert.True(_old.Get("a")!.Successor?.Version > cancelled);
        Assert.Equal(["today", "tomorrow"], _old.SendAll());
    }

    [Fact]
    public void A_successor_that_no_vnode_could_have_written_is_refused()
    {
        _old.PostponeDaily();
        var row = Assert.Single(Backup().Jobs).Row;
        var successor = row.Successor!;
        JobRow[] forged =
        [
            row with { State = JobState.Dead },
            row with { Debounce = row.Debounce! with { IsPinned = true } },
            row.WithSuccessor(successor with { Version = row.Version }),
            row.WithSuccessor(successor with { State = JobState.Retrying }),
            row.WithSuccessor(successor with { TriggerTime = new(-1) }),
            row.WithSuccessor(successor with { Content = successor.Content with { Route = AVnode.OtherRoute } }),
        ];

        Assert.All(forged, static one => Assert.False(one.IsPlausible));
    }

    private BackupPage Backup()
    {
        var call = new ListBackupRows { Range = new("shop", "") };
        var rows = call.Read(_old.Machine).Last()!.Value.BodyOf(call)!.Items;
        Assert.Equal(ErrorCode.None, BackupPage.TryRead(BackupPage.Encode(rows), out var page));
        return page!;
    }

    private void Restore(BackupPage page, AVnode into)
    {
        var restore = new JobRestore
        {
            Case = RestoreCase.NewCluster,
            Now = into.Now,
            Numbered = _old.Machine.Numbered,
            VNodeCount = 1,
            Routes = new RouteTable(),
            ReplacesCancelled = true,
        };
        var command = Assert.Single(restore.RequestsFor(page)).ToCommand(into.Now, salt: 1_000, default);
        Assert.Equal(1, into.Apply(command).RestoredCount);
    }
}
