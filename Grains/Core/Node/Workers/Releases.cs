using System.Runtime.InteropServices;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Node;

/// <summary>Returns the jobs that were claimed for this node's polls, but that no worker has seen. A leader refuses
/// commands during a handover, so each release is repeated until this node's replica has applied it.</summary>
/// <remarks>If all tries are lost, the job's lease lapses. A repeat changes nothing, because it names its claim.
/// </remarks>
internal sealed class Releases(NodeContext node) : Duty
{
    private const int PauseMsMin = 50;
    private const int PauseMsMax = 800;
    private const int TriesMax = 10;

    /// <summary>A node without a replica cannot see the result, so it always makes this many tries.</summary>
    private const int BlindTriesMax = 5;

    private readonly HashSet<(GroupId Group, CommandNumber Claim)> _open = [];
    private readonly PriorityQueue<Release, (long At, long Order)> _tries = new();
    private readonly CommandBatch _batch = new();
    private readonly List<NodeId> _targets = [];
    private long _order;

    /// <summary>The number of releases that are still repeated.</summary>
    public int Count => _open.Count;

    public override MonoMs NextDeadline(MonoMs now) =>
        _tries.TryPeek(out _, out var first) ? new MonoMs(first.At) : MonoMs.Never;

    public void Add(PulledJob job, MonoMs now, NodeOutput output)
    {
        _open.Add((job.Group, job.Lease.Claim));
        Send(new Release(job.Group, job.Key, job.Lease, job.From, TryCount: 0), now, output);
    }

    public override void Advance(MonoMs now, NodeOutput output)
    {
        while (_tries.TryPeek(out var release, out var first) && first.At <= now.Value)
        {
            _tries.Dequeue();
            if (_open.Contains((release.Group, release.Lease.Claim)))
            {
                Send(release, now, output);
            }
        }
    }

    public override void OnApplied(in AppliedEntry applied, MonoMs now)
    {
        if (_open.Count == 0)
        {
            return;
        }

        foreach (ref readonly var effect in CollectionsMarshal.AsSpan(applied.Output.Effects))
        {
            if (effect.Kind == JobEffectKind.Settled)
            {
                _open.Remove((applied.Replica.Group, effect.Claim));
            }
        }
    }

    private void Send(Release release, MonoMs now, NodeOutput output)
    {
        var body = Encode(release, now);
        FindTargets(release);
        foreach (var target in _targets)
        {
            if (target == node.Self)
            {
                node.Engine.Propose(release.Group, body, out _);
            }
            else
            {
                output.Messages.Add(node.Messenger.Wrap(target, NodeMessageKind.ForwardOutcomes, release.Group, body));
            }
        }

        var triesMax = node.Engine.Find(release.Group) is null ? BlindTriesMax : TriesMax;
        if (release.TryCount + 1 >= triesMax)
        {
            _open.Remove((release.Group, release.Lease.Claim));
            return;
        }

        var againAt = now + Math.Min(PauseMsMax, PauseMsMin << release.TryCount);
        _tries.Enqueue(release with { TryCount = release.TryCount + 1 }, (againAt.Value, ++_order));
    }

    /// <summary>If the leader is unknown, a repeat goes to all nodes. Only the leader accepts it.</summary>
    private void FindTargets(Release release)
    {
        var leader = node.Messenger.LeaderOf(release.Group);
        if (leader is null && release.TryCount > 0)
        {
            node.Messenger.FindPeers(_targets);
            return;
        }

        _targets.Clear();
        _targets.Add(leader ?? release.From);
    }

    private byte[] Encode(Release release, MonoMs now)
    {
        var time = node.Clock.TryNow(release.Group, now, out var due) ? due : node.Clock.Due.Own(now);
        _batch.Clear();
        _batch.TryAdd(node.Trigger.WithRetention(new RecordOutcome
        {
            Time = time,
            Key = release.Key,
            Version = release.Lease.Version,
            Claim = release.Lease.Claim,
            Outcome = OutcomeKind.Release,
            At = time,
        }));
        return _batch.Payload.ToArray();
    }

    private sealed record Release(GroupId Group, JobKey Key, LeaseId Lease, NodeId From, int TryCount);
}
