using TimeMachine.Core.Engine;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Tests.Engine;

/// <summary>A follower gets more entries than it has room for. The first entries are committed, but no
/// checkpoint covers them.</summary>
public sealed class FullFollowerTests
{
    private const int EntryBytes = 4_000;
    private const int CommittedCount = 16;
    private static readonly GroupId Group = new(1);
    private static readonly Member Leader = new(new ReplicaId(11), new NodeId(1), MemberKind.Voter);
    private static readonly Member Other = new(new ReplicaId(13), new NodeId(3), MemberKind.Voter);
    private static readonly Member Follower = new(new ReplicaId(12), new NodeId(2), MemberKind.Voter);
    private readonly EngineNode _node = new(2, new EngineOptions());
    private long _nowMs = 1;

    public FullFollowerTests()
    {
        var members = new Configuration([Leader, Follower, Other]);
        Assert.True(_node.Engine.Create(Group, Follower.Replica, members, new MonoMs(_nowMs)));
        Fill(EntryBytes);
        Fill(1);
        Assert.InRange(Core.Log.LastIndex.Value, 20, 9_999);
    }

    private RaftCore Core => _node.Engine.Find(Group)!;

    [Theory]
    [InlineData(0)]
    [InlineData(200)]
    public void Votes_find_room_whatever_a_leader_sent_that_is_not_committed(int countAfterCheckpoint)
    {
        var last = (int)Core.Log.LastIndex.Value;
        for (var sent = 0; sent < countAfterCheckpoint; sent++)
        {
            _node.Engine.OnCheckpoint(Group, new LogIndex(CommittedCount));
            Turn();
            Send(AppendBehind(last + sent, commit: CommittedCount));
        }

        Assert.Equal(last + countAfterCheckpoint, Core.PersistedIndex.Value);
        for (var term = 2; term < 500; term++)
        {
            Send(new RaftMessage
            {
                Kind = RaftMessageKind.RequestVote,
                Group = Group,
                From = Other.Replica,
                To = Follower.Replica,
                Term = new Term(term),
                Index = Core.Log.LastIndex,
                LogTerm = new Term(1),
                IsForced = true,
            });
        }

        var onDisk = _node.Recover().Groups.Single();
        Assert.Equal((499, Other.Replica), (onDisk.Term.Value, onDisk.Vote));
    }

    [Fact]
    public void Entries_that_find_no_room_still_tell_what_is_committed()
    {
        var last = (int)Core.Log.LastIndex.Value;

        Send(AppendBehind(last, commit: last));

        Assert.Equal((last, last), (Core.Log.LastIndex.Value, Core.AppliedIndex.Value));
        _node.Engine.OnCheckpoint(Group, Core.AppliedIndex);
        Turn();
        Send(AppendBehind(last, commit: last));
        Assert.Equal(last + 1, Core.PersistedIndex.Value);
    }

    [Fact]
    public void Entries_in_the_place_of_others_are_taken_without_room()
    {
        var before = (int)Core.Log.LastIndex.Value - 1;

        Send(PeerMessages.Append((Group, Other, Follower), 2, (before, 1), commit: 0, (2, EntryBytes)));

        Assert.Equal((before + 1, 2), (Core.PersistedIndex.Value, Core.Log.LastTerm.Value));
    }

    [Fact]
    public void A_new_leader_can_commit_its_first_entry_and_those_before_it()
    {
        var last = (int)Core.Log.LastIndex.Value;

        Send(PeerMessages.Append((Group, Other, Follower), 2, (last, 1), commit: 0, (2, 0), (2, EntryBytes)));

        Assert.Equal((last + 1, 2), (Core.PersistedIndex.Value, Core.Log.LastTerm.Value));
        Send(PeerMessages.Append((Group, Other, Follower), 2, (last + 1, 2), commit: last + 1));
        Assert.Equal(last + 1, Core.AppliedIndex.Value);
    }

    private static RaftMessage AppendBehind(int before, int commit, int bytes = EntryBytes)
    {
        var term = before == 0 ? 0 : 1;
        return PeerMessages.Append((Group, Leader, Follower), 1, (before, term), commit, (1, bytes));
    }

    private void Fill(int entryBytes)
    {
        var last = -1;
        while (Core.Log.LastIndex.Value > last && last < 10_000)
        {
            last = (int)Core.Log.LastIndex.Value;
            Send(AppendBehind(last, commit: CommittedCount, entryBytes));
        }
    }

    private void Send(in RaftMessage message)
    {
        var from = message.From == Leader.Replica ? Leader.Node : Other.Node;
        PeerMessages.Deliver(_node, message, from, new MonoMs(_nowMs));
        Turn();
    }

    private void Turn()
    {
        for (var i = 0; i < 3; i++)
        {
            _node.Turn(new MonoMs(_nowMs++));
        }
    }
}
