using TimeMachine.Core.Jobs;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Node;

/// <content>Counts the usage of databases, and exchanges it with the other nodes.</content>
public sealed partial class NodeCore
{
    private const int RecountMs = 1_000;

    private const int RecountMsMax = 4_000;

    /// <summary>Each time this many counts are added up, the next recount waits 1 ms longer. This keeps recounting
    /// below 1% of the node's thread.</summary>
    private const int CountsPerMs = 200;

    private readonly Dictionary<byte[], DatabaseUse> _counted = new(NameComparer.Instance);
    private readonly DatabaseUsage _usage;
    private readonly UsageRounds _usageRounds;
    private readonly List<(DatabaseRoom Room, ulong Round)> _questions = [];
    private MonoMs _nextRecount;
    private bool _hasReported;

    /// <summary>The number of unfinished jobs in the vnodes that this node leads; up to a few seconds old.</summary>
    public long UnfinishedCount { get; private set; }

    /// <summary>Returns the share of <see cref="UnfinishedCount"/> of one database, given its UTF-8 name.</summary>
    public long UnfinishedOf(byte[] name) => _counted.GetValueOrDefault(name).Jobs;

    /// <summary>Returns a database's usage in the vnodes that this node leads, given its UTF-8 name.</summary>
    public DatabaseUse UseOf(byte[] name)
    {
        var sum = default(DatabaseUse);
        foreach (var replica in _replicas.Values)
        {
            if (replica.Machine is JobStateMachine jobs && IsLed(replica))
            {
                sum += jobs.UseOf(name);
            }
        }

        return sum;
    }

    /// <summary>Adds the database's retention to a command, and keeps its refusal.</summary>
    private JobCommand WithRetention(JobCommand command)
    {
        var retained = Trigger.WithRetention(command);
        return retained.Terms.Refusal == command.Terms.Refusal
            ? retained
            : retained with { Terms = retained.Terms with { Refusal = command.Terms.Refusal } };
    }

    private void AdvanceUsage(MonoMs now, NodeOutput output)
    {
        if (now >= _nextRecount)
        {
            Recount(now, output);
        }

        AdvanceRoomWaits(now, output);
        var hasAnswers = Engine.Level >= FeatureLevel.UsageChecks;
        _hasRoomNews |= _usageRounds.Advance(now, hasAnswers, _questions);
        foreach (var (room, round) in _questions)
        {
            var check = _usage.CheckOf(room, round, isAnswer: false);
            _writer.Clear();
            if (hasAnswers)
            {
                check.Write(_writer);
            }
            else
            {
                UsageReports.Write(_writer, [(room.Name, check.Applied + check.Pending)], isWhole: false);
            }

            PostToPeers(hasAnswers ? NodeMessageKind.UsageCheck : NodeMessageKind.DatabaseUsage, output);
        }

        _questions.Clear();
    }

    private ErrorCode TakeUsageCheck(in NodeMessage message, MonoMs now, NodeOutput output)
    {
        if (UsageCheck.Read(message.Body.Span) is not { } check)
        {
            return ErrorCode.MalformedFormat;
        }

        var room = _usage.OnCheck(message.From, check, now);
        _usageRounds.OnCheck(message.From, room, check);
        _hasRoomNews = true;
        if (!check.IsAnswer)
        {
            _writer.Clear();
            _usage.CheckOf(room, check.Round, isAnswer: true).Write(_writer);
            Post(NodeMessageKind.UsageCheck, message.From, output);
            _hasReported = true;
        }

        return ErrorCode.None;
    }

    private void OnUsageApplied(GroupReplica replica)
    {
        _usage.OnApplied();
        if (replica.Group.IsSystem)
        {
            FindPeers();
        }
    }

    private void FindPeers()
    {
        _usageRounds.Peers.Clear();
        foreach (var node in SystemMachine?.Nodes.List() ?? [])
        {
            if (node.Node != Self && !node.IsRetired)
            {
                _usageRounds.Peers.Add(node.Node);
            }
        }
    }

    private void Recount(MonoMs now, NodeOutput output)
    {
        FindPeers();
        var additions = 0;
        _counted.Clear();
        foreach (var replica in _replicas.Values)
        {
            if (replica.Machine is JobStateMachine jobs && IsLed(replica))
            {
                additions += jobs.AddUses(_counted);
            }
        }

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
        foreach (var peer in _usageRounds.Peers)
        {
            Post(kind, peer, output);
        }
    }

    private bool IsLed(GroupReplica replica) => Engine.Find(replica.Group) is { Role: RaftRole.Leader };
}
