using System.Linq;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Node;

/// <summary>Compares each replica with the voters of its group, one group at a time. Checksums cannot reveal rows that
/// a defect or bad memory has made wrong before they were written (ADR 0053).</summary>
/// <remarks>A replica judges only itself. It needs no entry, so a quiet group stays quiet: idle replicas share their
/// last index, and busy ones share the indexes at which all of them take a sample.</remarks>
internal sealed class Comparisons(NodeContext node) : Duty
{
    private const int SampleEveryEntries = 256;
    private const int SamplesMax = 4;
    private const long IntervalMsMax = 60_000;

    /// <summary>A short period of the scrubs shortens the interval too.</summary>
    private const int IntervalsPerScrubMin = 50;

    private readonly long _intervalMs = Math.Min(IntervalMsMax, node.Options.Scrub.PeriodMs / IntervalsPerScrubMin);
    private readonly Dictionary<GroupId, List<ContentMark>> _samples = [];
    private readonly Dictionary<GroupId, Comparison> _open = [];
    private readonly SortedSet<int> _disputed = [];
    private MonoMs? _nextAt;
    private int _turn;

    /// <summary>The groups whose replica differs from a voter, without a majority for either.</summary>
    public List<GroupId> ListDisputed() =>
        [.. _disputed.Select(static number => new GroupId(number)).Where(group => IntactReplicaOf(group) is not null)];

    // It sets no deadline, because the node has a turn with each heartbeat.
    public override void Advance(MonoMs now, NodeOutput output)
    {
        _nextAt ??= now + _intervalMs;
        if (now < _nextAt)
        {
            return;
        }

        _nextAt = now + _intervalMs;
        EndAll();
        var replicas = node.Replicas.InOrder;
        if (replicas.Count > 0)
        {
            _turn = (_turn + 1) % replicas.Count;
            foreach (var group in ListDisputed().Union([replicas[_turn].Group]))
            {
                Begin(group, output);
            }
        }
    }

    public override void OnOpened(GroupReplica replica)
    {
        _samples[replica.Group] = [];
        _open.Remove(replica.Group);
        _disputed.Remove(replica.Group.Value);
    }

    public override void OnApplied(in AppliedEntry applied, MonoMs now)
    {
        if (applied.Replica.Point.Index.Value % SampleEveryEntries == 0)
        {
            var samples = _samples[applied.Replica.Group];
            samples.Add(MarkOf(applied.Replica));
            samples.RemoveRange(0, Math.Max(0, samples.Count - SamplesMax));
        }
    }

    public override ErrorCode? Receive(in NodeMessage message, MonoMs now, NodeOutput output) => message.Kind switch
    {
        NodeMessageKind.HashRequest => Respond(message, output),
        NodeMessageKind.HashResponse => TakeResponse(message, now, output),
        _ => null,
    };

    private static ContentMark MarkOf(GroupReplica replica) =>
        new(replica.Point.Index, replica.Point.Term, replica.Machine.ContentHash);

    private ContentMarks MarksOf(GroupReplica replica) =>
        new(replica.Id, [.. _samples[replica.Group], MarkOf(replica)]);

    private GroupReplica? IntactReplicaOf(GroupId group) =>
        node.Replicas.Find(group) is { IsDamaged: false } replica ? replica : null;

    private void Begin(GroupId group, NodeOutput output)
    {
        if (IntactReplicaOf(group) is not { } replica || node.Engine.Find(group) is not { } raft)
        {
            return;
        }

        _open[group] = new Comparison(MarksOf(replica), raft.Configuration);
        foreach (var member in raft.Configuration.Members)
        {
            if (member.Kind == MemberKind.Voter && member.Node != node.Self)
            {
                output.Messages.Add(node.Messenger.Wrap(member.Node, NodeMessageKind.HashRequest, group, default));
            }
        }
    }

    private ErrorCode Respond(in NodeMessage request, NodeOutput output)
    {
        if (request.From != node.Self && IntactReplicaOf(request.Group) is { } replica)
        {
            var body = MarksOf(replica).Encode();
            output.Messages.Add(node.Messenger.Wrap(request.From, NodeMessageKind.HashResponse, request.Group, body));
        }

        return ErrorCode.None;
    }

    private ErrorCode TakeResponse(in NodeMessage response, MonoMs now, NodeOutput output)
    {
        if (ContentMarks.Decode(response.Body.Span) is not { } marks)
        {
            return ErrorCode.MalformedFormat;
        }

        if (_open.TryGetValue(response.Group, out var comparison) && IntactReplicaOf(response.Group) is { } replica)
        {
            comparison.Add(marks);
            if (comparison.Result == ComparisonResult.Outvoted)
            {
                replica.Damage = "its rows differ from those of a majority of the voters, because of bad memory or a "
                    + "defect. Check the machine, and report this";
                node.Replicas.MarkDamaged(replica, now, output);
            }
        }

        return ErrorCode.None;
    }

    /// <summary>A dispute is noted only now, because a later response could still have decided it.</summary>
    private void EndAll()
    {
        foreach (var (group, comparison) in _open)
        {
            if (comparison.Result == ComparisonResult.Disputed)
            {
                _disputed.Add(group.Value);
            }
            else if (comparison.Result != ComparisonResult.Unknown)
            {
                _disputed.Remove(group.Value);
            }
        }

        _open.Clear();
    }
}
