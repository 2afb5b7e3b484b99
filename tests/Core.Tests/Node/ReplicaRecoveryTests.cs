using TimeMachine.Core.Log;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Simulation.Rows;

namespace TimeMachine.Core.Tests.Node;

/// <summary>The log of a group ends at entry 8; its rows are those of a checkpoint or a snapshot.</summary>
public sealed class ReplicaRecoveryTests
{
    private const int LogEnd = 8;
    private static readonly ReplicaId Self = new(1);
    private static readonly ReplicaId Leader = new(2);
    private static readonly Configuration Members = new([new Member(Self, new NodeId(1), MemberKind.Voter)]);

    [Fact]
    public void A_log_that_goes_on_behind_the_checkpoint_is_opened()
    {
        var judged = Judge(applied: 5, Self, commit: LogEnd);

        Assert.Equal((ReplicaVerdict.Open, false), (judged.Verdict, judged.MustRestartLog));
        Assert.Equal((5, LogEnd), (judged.Start.Applied.Value, judged.Start.Log.LastIndex.Value));
    }

    [Fact]
    public void A_snapshot_that_is_ahead_of_the_log_stands()
    {
        var judged = Judge(applied: 12, Leader, commit: LogEnd);

        Assert.Equal((ReplicaVerdict.Open, true), (judged.Verdict, judged.MustRestartLog));
        Assert.Equal(12, judged.Start.Log.LastIndex.Value);
    }

    [Fact]
    public void A_replica_whose_own_checkpoint_is_ahead_of_its_log_never_comes_back() =>
        Assert.Equal(ReplicaVerdict.Retire, Judge(applied: 12, Self, commit: LogEnd).Verdict);

    [Fact]
    public void A_replica_that_noted_a_commit_beyond_its_log_never_comes_back() =>
        Assert.Equal(ReplicaVerdict.Retire, Judge(applied: 5, Self, commit: LogEnd + 1).Verdict);

    private static RecoveredReplica Judge(int applied, ReplicaId appliedBy, int commit)
    {
        var store = new MemoryRowStore();
        new AppliedPoint(new LogIndex(applied), new Term(1), Members, appliedBy).Write(store);
        var group = new RecoveredGroup(new GroupId(1), Self, GroupCondition.Ok)
        {
            Term = new Term(1),
            Commit = new LogIndex(commit),
            BaseConfiguration = Members.Encode(),
            Entries = [.. Enumerable.Range(1, LogEnd).Select(EntryAt)],
        };
        return ReplicaRecovery.Judge(group, store, new PayloadArena());
    }

    private static LogEntry EntryAt(int index) =>
        new(new LogIndex(index), new Term(1), (byte)EntryKind.Commands, default);
}
