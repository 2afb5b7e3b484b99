using TimeMachine.Core.Encoding;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Node;

/// <summary>Counts the usage of databases, exchanges it with the other nodes, and resumes the writes that wait for
/// room.</summary>
internal sealed class Quotas(NodeContext node, LimitedWrites writes) : Duty
{
    private const int RecountMs = 1_000;

    private const int RecountMsMax = 4_000;

    /// <summary>Each time this many counts are added up, the next recount waits 1 ms longer. This keeps recounting
    /// below 1% of the node's thread.</summary>
    private const int CountsPerMs = 200;

    /// <summary>How often waiting calls and open rounds are checked without an event, in ms.</summary>
    private const int RoomPollMs = 5;

    private readonly DatabaseUsage _usage = node.Usage;
    private readonly UsageRounds _rounds = node.Usage.Rounds;
    private readonly Dictionary<byte[], DatabaseUse> _counted = new(NameComparer.Instance);
    private readonly List<(DatabaseRoom Room, ulong Round)> _questions = [];
    private readonly ByteWriter _writer = new();
    private MonoMs _nextRecount;
    private bool _hasReported;

    /// <summary>The number of unfinished jobs in the vnodes that this node leads; up to a few seconds old.</summary>
    public long UnfinishedCount { get; private set; }

    /// <summary>Returns the share of <see cref="UnfinishedCount"/> of one database, given its UTF-8 name.</summary>
    public long UnfinishedOf(byte[] name) => _counted.GetValueOrDefault(name).Jobs;

    public override bool HasWork(MonoMs now) => _rounds.HasRequests || (_usage.HasNews && writes.HasDeferred);

    public override MonoMs NextDeadline(MonoMs now) =>
        writes.HasDeferred || !_rounds.IsIdle ? now + RoomPollMs : MonoMs.Never;

    public override void Advance(MonoMs now, NodeOutput output)
    {
        if (now >= _nextRecount)
        {
            Recount(now, output);
        }

        writes.ResumeDeferred(now, output);
        if (_rounds.HasRequests)
        {
            _rounds.NoteContacts(node.Peers, now);
        }

        _usage.HasNews |= _rounds.Advance(now, node.Routes.Revision, _questions);
        foreach (var (room, round) in _questions)
        {
            _writer.Clear();
            _usage.CheckOf(room, round, isAnswer: false).Write(_writer);
            PostToPeers(NodeMessageKind.UsageCheck, output);
        }

        _questions.Clear();
    }

    /// <summary>A deposed leader may not learn the fate of its proposals for a long time. The next leader counts them.
    /// </summary>
    public override void OnEngineAdvanced(EngineOutput output, MonoMs now)
    {
        foreach (var change in output.RoleChanges)
        {
            _usage.OnApplied();
            if (change.Role != RaftRole.Leader)
            {
                node.Replicas.Find(change.Group)?.Proposed.TakeReservations(_usage.Release);
            }
        }
    }

    public override void OnApplied(in AppliedEntry applied, MonoMs now)
    {
        _usage.OnApplied();
        if (applied.Replica.Group.IsSystem)
        {
            node.Messenger.FindPeers(_rounds.Peers);
        }
    }

    public override ErrorCode? Receive(in NodeMessage message, MonoMs now, NodeOutput output) => message.Kind switch
    {
        NodeMessageKind.DatabaseUsage => _usage.Others.OnReport(message.From, message.Body.Span, now),
        NodeMessageKind.UsageCheck => TakeUsageCheck(message, now, output),
        _ => null,
    };

    private ErrorCode TakeUsageCheck(in NodeMessage message, MonoMs now, NodeOutput output)
    {
        if (UsageCheck.Read(message.Body.Span) is not { } check)
        {
            return ErrorCode.MalformedFormat;
        }

        var room = _usage.OnCheck(message.From, check, now);
        _rounds.OnCheck(message.From, room, check);
        _usage.HasNews = true;
        if (!check.IsAnswer)
        {
            _writer.Clear();
            _usage.CheckOf(room, check.Round, isAnswer: true).Write(_writer);
            node.Messenger.Post(message.From, NodeMessageKind.UsageCheck, _writer.WrittenMemory, output);
            _hasReported = true;
        }

        return ErrorCode.None;
    }

    private void Recount(MonoMs now, NodeOutput output)
    {
        node.Messenger.FindPeers(_rounds.Peers);
        _counted.Clear();
        var additions = node.Replicas.AddUses(_counted);
        UnfinishedCount = 0;
        foreach (var use in _counted.Values)
        {
            UnfinishedCount += use.Jobs;
        }

        _nextRecount = now + Math.Min(RecountMsMax, RecountMs + (additions / CountsPerMs));
        var uses = _usage.Recount(_counted, now);
        if (uses.Count > 0 || _hasReported)
        {
            _writer.Clear();
            UsageReports.Write(_writer, uses, isWhole: true);
            PostToPeers(NodeMessageKind.DatabaseUsage, output);
        }

        _hasReported = uses.Count > 0;
    }

    private void PostToPeers(NodeMessageKind kind, NodeOutput output)
    {
        _hasReported = true;
        foreach (var peer in _rounds.Peers)
        {
            node.Messenger.Post(peer, kind, _writer.WrittenMemory, output);
        }
    }
}
