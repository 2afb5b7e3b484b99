using TimeMachine.Core.Engine;
using TimeMachine.Core.Log;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Tests.Log;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Tests.Node;

/// <summary>A whole node with a disk in memory; unless it hangs, every sync is done at once.</summary>
internal sealed class TestNode
{
    private readonly LogOptions _log;
    private readonly TestDisk _disk;
    private readonly NodeOutput _output = new();
    private readonly Queue<ApplyRange> _toApply = new();
    private long _newestWritten;
    private long _newestSynced;

    public TestNode(int node, NodeOptions options, int segmentBytes = 64 * 1024)
    {
        _log = new LogOptions { SegmentBytes = segmentBytes, SlotsMax = 16, ReserveBytes = segmentBytes };
        Id = new NodeId(node);
        _disk = new TestDisk(_log.SegmentBytes);
        var log = LogRecovery.Recover(_log, [], default).Log!;
        var engine = new MultiRaft(options.Engine, Id, log, [], (ulong)node);
        Core = new NodeCore(options, engine, (ulong)node, (ulong)node);
        Prepare(default);
    }

    public NodeId Id { get; }

    public NodeCore Core { get; }

    public NodeOutput Output => _output;

    /// <summary>How far the node's wall clock is ahead of true time.</summary>
    public long WallErrorMs { get; set; }

    /// <summary>All answers so far.</summary>
    public List<CallAnswer> Answers { get; } = [];

    /// <summary>All committed claims so far. Nothing sends them, unless the test does.</summary>
    public List<ReadySend> Sends { get; } = [];

    /// <summary>All fetches so far. None ends, unless the test ends it.</summary>
    public List<RowFetch> Fetches { get; } = [];

    public bool Leads(GroupId group) => Core.Engine.Find(group) is { Role: RaftRole.Leader };

    /// <summary>While true, nothing that is written is synced.</summary>
    public bool IsDiskHanging { get; set; }

    /// <summary>While true, committed entries wait to be applied.</summary>
    public bool IsApplyHeld { get; set; }

    /// <summary>The entries of this group are never applied.</summary>
    public GroupId? StuckGroup { get; set; }

    /// <summary>The rows of each replica.</summary>
    public Dictionary<GroupId, BreakableRows> Rows { get; } = [];

    /// <summary>Groups whose rows were said to be damaged.</summary>
    public List<GroupId> Damaged { get; } = [];

    public void Create(GroupId group, int replica, Configuration configuration, BreakableRows? rows = null)
    {
        Rows[group] = rows ?? new BreakableRows();
        Assert.True(Core.Create(group, new ReplicaId((ulong)replica), configuration, Rows[group], default));
    }

    public UnixMs WallAt(MonoMs now) => new(1_000_000_000_000 + WallErrorMs + now.Value);

    /// <summary>One turn; returns what leaves for the other nodes.</summary>
    public List<(NodeId To, bool IsBatch, byte[] Bytes)> Turn(MonoMs now)
    {
        Core.Sample(now, WallAt(now));
        Core.Advance(now, _output);
        var sent = _output.Engine.Batches.ConvertAll(batch => (batch.Peer, true, batch.Bytes.ToArray()));
        sent.AddRange(_output.Messages.ConvertAll(message => (message.To, false, message.Bytes)));
        foreach (var log in _output.Engine.Logs)
        {
            _disk.Write(log);
            _newestWritten = log.Number;
        }

        _output.Engine.Applies.FindAll(range => range.Group != StuckGroup).ForEach(_toApply.Enqueue);
        while (!IsApplyHeld && _toApply.TryDequeue(out var range))
        {
            Core.Apply(range, now, _output);
        }

        if (!IsDiskHanging && _newestWritten > _newestSynced)
        {
            _disk.Sync(_newestWritten);
            _newestSynced = _newestWritten;
            Core.Engine.OnSynced(_newestSynced, now);
        }

        Prepare(now);
        Answers.AddRange(_output.Answers);
        Sends.AddRange(_output.Sends);
        Fetches.AddRange(_output.Fetches);
        Damaged.AddRange(_output.Damaged);
        _output.Clear();
        return sent;
    }

    private void Prepare(MonoMs now)
    {
        while (Core.Engine.Log.TryTakePrepare(now, out var prepare))
        {
            _disk.Prepare(prepare.Slot);
            Core.Engine.OnPrepared(prepare.Slot, succeeded: true, now);
        }
    }
}
