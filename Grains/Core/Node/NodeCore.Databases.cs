using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Node;

/// <content>The limits and the retention of databases, which leaders put into the commands of their vnodes.</content>
public sealed partial class NodeCore
{
    private const int RecountMs = 1_000;

    private const int RecountMsMax = 4_000;

    /// <summary>Each time this many counts are added up, the next recount waits 1 ms longer. This keeps recounting
    /// below 1% of the node's thread.</summary>
    private const int CountsPerMs = 200;

    private readonly Dictionary<byte[], DatabaseUse> _counted = new(NameComparer.Instance);
    private readonly DatabaseUsage _usage;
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

    /// <summary>Adds the database's retention or refusal to a client's command. A full database refuses the command
    /// only when it is applied, because an existing job may still be changed.</summary>
    private JobCommand WithTerms(JobCommand command, MonoMs now)
    {
        if (command is not WriteJob write)
        {
            return Trigger.WithRetention(command);
        }

        var refusal = _usage.Admit(write.Key.Database, write.Key.Bytes.Length + write.Content.Meta.Length, now);
        return refusal == ErrorCode.None ? command : command with { Terms = new DatabaseTerms(0, 0, refusal) };
    }

    private void AdvanceUsage(MonoMs now, NodeOutput output)
    {
        if (now < _nextRecount)
        {
            Report(_usage.TakeNews(), isWhole: false, output);
            return;
        }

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
        var news = _usage.Recount(_counted, now);
        if (news.Count > 0 || _hasReported)
        {
            Report(news, isWhole: true, output);
        }

        _hasReported = news.Count > 0;
    }

    private void Report(
        IReadOnlyCollection<KeyValuePair<string, DatabaseUse>> news, bool isWhole, NodeOutput output)
    {
        if (SystemMachine is not { } system || (news.Count == 0 && !isWhole))
        {
            return;
        }

        _hasReported = true;
        _writer.Clear();
        DatabaseUsage.Write(_writer, news, isWhole);
        foreach (var node in system.Nodes.List())
        {
            if (node.Node != Self && !node.IsRetired)
            {
                Post(NodeMessageKind.DatabaseUsage, node.Node, output);
            }
        }
    }

    private bool IsLed(GroupReplica replica) => Engine.Find(replica.Group) is { Role: RaftRole.Leader };
}
