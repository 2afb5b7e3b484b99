using TimeMachine.Core.Engine;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Tests.Engine;

/// <summary>Entries that wait for room in a follower's log, or are new in it, when something takes their place.
/// </summary>
public sealed class ReplacedEntriesTests
{
    private const int Large = 20_000;
    private static readonly GroupId Group = new(1);
    private static readonly GroupId Busy = new(2);
    private static readonly Member First = new(new ReplicaId(11), new NodeId(1), MemberKind.Voter);
    private static readonly Member Second = new(new ReplicaId(13), new NodeId(3), MemberKind.Voter);
    private static readonly Member Follower = new(new ReplicaId(12), new NodeId(2), MemberKind.Learner);
    private static readonly Member BusyVoter = new(new ReplicaId(22), new NodeId(2), MemberKind.Voter);
    private static readonly Configuration Members = new([First, Second, Follower]);
    private readonly EngineNode _node = new(2, new EngineOptions { CacheEntries = 1_000, CacheBytes = 50_000 });
    private long _nowMs = 1;

    public ReplacedEntriesTests()
    {
        Assert.True(_node.Engine.Create(Group, Follower.Replica, Members, new MonoMs(_nowMs)));
        Assert.True(_node.Engine.Create(Busy, BusyVoter.Replica, new Configuration([BusyVoter]), new MonoMs(_nowMs)));
        _node.Engine.Campaign(Busy, new MonoMs(_nowMs));
        Turn();
    }

    private RaftCore Core => _node.Engine.Find(Group)!;

    [Fact]
    public void Entries_that_wait_for_room_are_dropped_when_a_snapshot_takes_their_place()
    {
        var snapshot = ReceiveSnapshot(20);
        FillUp();
        Receive(Append(First, 1, (0, 0), commit: 0, (1, Large), (1, Large), (1, Large)));
        Assert.Equal((0, 3), (Core.PersistedIndex.Value, Core.Log.LastIndex.Value));

        MakeRoom();
        var isTaken = _node.Engine.OnSnapshotInstalled(snapshot);
        Receive(Append(First, 1, (20, 1), commit: 21, (1, 10)));
        Turn();

        Assert.True(isTaken);
        Assert.Equal((21, 21), (Core.PersistedIndex.Value, Core.AppliedIndex.Value));
        var recovered = _node.Recover().Groups.Single(group => group.Group == Group);
        Assert.Equal((20, 21), (recovered.BaseIndex.Value, recovered.Entries.Single().Index.Value));
    }

    [Fact]
    public void Entries_that_came_since_a_snapshot_do_not_go_to_the_log_in_place_of_those_that_waited()
    {
        var snapshot = ReceiveSnapshot(2, term: 2);
        Receive(Append(First, 2, (0, 0), commit: 0, (1, 10), (1, 10), (1, 10)));
        FillUp();
        Receive(Append(First, 2, (3, 1), commit: 0, (1, Large), (1, Large), (1, Large)));

        MakeRoom();
        var isTaken = _node.Engine.OnSnapshotInstalled(snapshot);
        Receive(Append(First, 2, (2, 2), commit: 5, (2, 10), (2, 10), (2, 10)));
        Turn();

        Assert.True(isTaken);
        Assert.Equal((5, 5), (Core.PersistedIndex.Value, Core.AppliedIndex.Value));
    }

    [Fact]
    public void What_took_the_place_of_waiting_entries_never_stands_in_the_log_without_what_is_before_it()
    {
        Receive(Append(First, 1, (0, 0), commit: 0, (1, 10), (1, 10), (1, 10)));
        FillUp();
        Receive(Append(First, 1, (3, 1), commit: 0, (1, Large), (1, Large), (1, Large)));

        Receive(Append(Second, 2, (1, 1), commit: 0, (2, Large), (2, 10), (2, 10), (2, 10)));
        Turn();
        var inLog = _node.Recover().Groups.Single(group => group.Group == Group).Entries;

        Assert.Equal([1L, 1, 1], inLog.Select(entry => entry.Term.Value));
        MakeRoom();
        Turn();
        Assert.Equal(5, Core.PersistedIndex.Value);
        inLog = _node.Recover().Groups.Single(group => group.Group == Group).Entries;
        Assert.Equal([1L, 2, 2, 2, 2], inLog.Select(entry => entry.Term.Value));
    }

    [Fact]
    public void A_write_from_before_a_snapshot_does_not_count_for_entries_that_came_after_it()
    {
        var snapshot = ReceiveSnapshot(20);
        _node.IsSyncHeld = true;
        Receive(Append(Second, 2, (0, 0), commit: 0, [.. Enumerable.Repeat((1, 10), 22)]));
        Assert.True(_node.Engine.OnSnapshotInstalled(snapshot));
        Turn();
        Receive(Append(Second, 2, (20, 1), commit: 22, (1, 10), (1, 10)));
        Assert.Equal(3, _node.UnsyncedCount);

        _node.SyncOne(new MonoMs(_nowMs));
        _node.SyncOne(new MonoMs(_nowMs));
        Turn();

        var onDisk = _node.Recover().Groups.Single(group => group.Group == Group);
        Assert.Equal((20, 0), (onDisk.BaseIndex.Value, onDisk.Entries.Count));
        Assert.Equal((20, 20), (Core.PersistedIndex.Value, Core.AppliedIndex.Value));
    }

    [Fact]
    public void A_snapshot_is_not_taken_when_entries_that_reach_further_came_in_the_same_turn()
    {
        var snapshot = ReceiveSnapshot(2);
        Deliver(Append(First, 1, (0, 0), commit: 3, (1, 10), (1, 10), (1, 10)));

        var isTaken = _node.Engine.OnSnapshotInstalled(snapshot);
        Turn();

        Assert.False(isTaken);
        Assert.Equal((3, 3), (Core.PersistedIndex.Value, Core.AppliedIndex.Value));
    }

    [Fact]
    public void What_a_group_held_before_a_snapshot_is_there_for_the_others()
    {
        Receive(Append(First, 1, (0, 0), commit: 1, (1, Large), (1, Large)));

        var isTaken = _node.Engine.OnSnapshotInstalled(ReceiveSnapshot(5, term: 2));
        for (var i = 0; i < 60; i++)
        {
            Assert.Equal(ProposeStatus.Accepted, _node.Engine.Propose(Busy, new byte[1_000], out _));
            Turn();
        }

        Assert.True(isTaken);
        Assert.Equal(50_000, _node.Engine.Find(Busy)!.Log.WindowBytes);
    }

    private static RaftMessage Append(
        Member from, int term, (int Index, int Term) before, int commit, params (int Term, int Bytes)[] entries) =>
        PeerMessages.Append((Group, from, Follower), term, before, commit, entries);

    /// <summary>The only part of a snapshot arrives; what becomes of it is up to the test.</summary>
    private ChunkArrival ReceiveSnapshot(int index, int term = 1)
    {
        Receive(new RaftMessage
        {
            Kind = RaftMessageKind.InstallSnapshot,
            Group = Group,
            From = First.Replica,
            To = Follower.Replica,
            Term = new Term(term),
            Index = new LogIndex(index),
            LogTerm = new Term(term),
            SnapshotId = 7,
            IsLast = true,
            ChunkBytes = new byte[10],
            ConfigurationBytes = Members.Encode(),
        });
        return _node.Arrivals.Single();
    }

    /// <summary>Another group leaves less room than a large entry takes; more is being prepared.</summary>
    private void FillUp()
    {
        _node.IsPrepareHeld = true;
        var lastSlot = _node.SlotCount - 2;
        while (_node.WrittenEnd.Slot < lastSlot || _node.WrittenEnd.Offset < _node.LogOptions.SegmentBytes - Large)
        {
            Assert.Equal(ProposeStatus.Accepted, _node.Engine.Propose(Busy, new byte[1_000], out _));
            Turn();
        }

        Assert.False(_node.Engine.Log.IsFull);
    }

    private void MakeRoom()
    {
        _node.IsPrepareHeld = false;
        _node.Prepare(new MonoMs(_nowMs));
    }

    private void Receive(in RaftMessage message)
    {
        Deliver(message);
        Turn();
    }

    private void Deliver(in RaftMessage message) => PeerMessages.Deliver(
        _node, message, message.From == First.Replica ? First.Node : Second.Node, new MonoMs(_nowMs));

    private void Turn()
    {
        for (var i = 0; i < 3; i++)
        {
            _node.Turn(new MonoMs(_nowMs++));
        }
    }
}
