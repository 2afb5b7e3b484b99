using TimeMachine.Core.Engine;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Node;

/// <summary>
/// Gives up leadership: on request, or because this node has a bad clock, a hanging log disk or a log that is down to
/// its reserve. In a planned transfer, running attempts stay on this node, which reports them to the new leader, so a
/// responsive recipient gets no duplicates.
/// </summary>
internal sealed class Handovers(NodeContext node) : Duty
{
    private const int FitnessCheckMs = 200;
    private MonoMs _nextFitnessCheck;
    private bool _wasFit = true;

    /// <summary>Called with the group and its term when a handover begins.</summary>
    public Action<GroupId, Term>? Observer { get; set; }

    /// <summary>Whether this node's clock and log disk are healthy enough to lead. Heartbeats need no disk, so without
    /// this check a leader with a hanging disk would keep leading but complete no write.</summary>
    public bool MayLead(MonoMs now) =>
        node.Clock.Due.MayLead(now) && node.Engine.UnsyncedMs(now) <= 3 * node.Options.Engine.Raft.ElectionMaxMs;

    /// <summary>Whether a group's leadership is being transferred to another node.</summary>
    public bool IsHandingOver(GroupId group) =>
        node.Engine.Find(group) is { } core && core.TransferTarget != ReplicaId.None;

    /// <summary>Starts a handover of a group that this node leads. It is aborted if it does not complete within the
    /// longest election timeout.</summary>
    /// <returns>False if this node does not lead, or the target is not another voter or has a bad clock.</returns>
    public bool Begin(GroupId group, ReplicaId target, MonoMs now)
    {
        if (node.Engine.Find(group) is not { Role: RaftRole.Leader } core || target == core.Self
            || !core.Configuration.TryGet(target, out var member) || member.Kind != MemberKind.Voter
            || !node.Clock.Due.MayLead(member.Node, now))
        {
            return false;
        }

        if (core.TransferTarget == ReplicaId.None)
        {
            node.Engine.TransferLeadership(group, target, now);
            Observer?.Invoke(group, core.Term);
        }

        return true;
    }

    public override void OnEngineAdvanced(EngineOutput output, MonoMs now)
    {
        if (now >= _nextFitnessCheck)
        {
            _nextFitnessCheck = now + FitnessCheckMs;
            node.Clock.ForgetPeersIfAlone();
            LeadOnlyWhenFit(now);
            LeadOnlyWithRoom(now);
        }
    }

    /// <summary>An unhealthy node does not campaign, and steps down wherever it is not the only voter.</summary>
    private void LeadOnlyWhenFit(MonoMs now)
    {
        var mayLead = MayLead(now);
        if (mayLead && _wasFit)
        {
            // A new replica may campaign from its start, so there is nothing to change.
            return;
        }

        _wasFit = mayLead;
        foreach (var replica in node.Replicas.InOrder)
        {
            var core = node.Engine.Find(replica.Group)!;
            if (core.IsCampaignAllowed != mayLead)
            {
                node.Engine.SetCampaignAllowed(replica.Group, mayLead);
            }

            var isAlone = core.Configuration.VoterCount <= 1;
            if (!mayLead && core.Role == RaftRole.Leader && !isAlone)
            {
                node.Engine.StepDown(replica.Group, now);
            }
        }
    }

    /// <summary>If this node's storage is full, hands its groups over to reachable voters that have room.</summary>
    private void LeadOnlyWithRoom(MonoMs now)
    {
        if (!node.Engine.IsStorageFullOn(node.Self))
        {
            return;
        }

        foreach (var replica in node.Replicas.InOrder)
        {
            var core = node.Engine.Find(replica.Group)!;
            if (core.Role != RaftRole.Leader || IsHandingOver(replica.Group))
            {
                continue;
            }

            foreach (var member in core.Configuration.Members)
            {
                var mayTake = member.Kind == MemberKind.Voter && member.Node != node.Self
                    && core.IsHeard(member.Replica, now) && !node.Engine.IsStorageFullOn(member.Node);
                if (mayTake && Begin(replica.Group, member.Replica, now))
                {
                    break;
                }
            }
        }
    }
}
