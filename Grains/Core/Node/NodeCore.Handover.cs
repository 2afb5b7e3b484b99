using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Node;

/// <content>
/// Planned leadership transfers. Running attempts stay on this node, which reports them to the new leader, so a
/// responsive recipient gets no duplicates. A node whose log is down to its reserve hands over the groups it leads.
/// </content>
public sealed partial class NodeCore
{
    /// <summary>Called with the group and its term when a handover begins.</summary>
    public Action<GroupId, Term>? HandoverObserver { get; set; }

    /// <summary>Whether a group's leadership is being transferred to another node.</summary>
    public bool IsHandingOver(GroupId group) => Engine.Find(group) is { } core && core.TransferTarget != ReplicaId.None;

    /// <summary>Starts a handover of a group that this node leads. It is aborted if it does not complete within the
    /// longest election timeout.</summary>
    /// <returns>False if this node does not lead, or the target is not another voter or has a bad clock.</returns>
    public bool BeginHandover(GroupId group, ReplicaId target, MonoMs now)
    {
        if (Engine.Find(group) is not { Role: RaftRole.Leader } core || target == core.Self
            || !core.Configuration.TryGet(target, out var member) || member.Kind != MemberKind.Voter
            || !Clock.MayLead(member.Node, now))
        {
            return false;
        }

        if (core.TransferTarget == ReplicaId.None)
        {
            Engine.TransferLeadership(group, target, now);
            HandoverObserver?.Invoke(group, core.Term);
        }

        return true;
    }

    /// <summary>If this node's storage is full, hands its groups over to reachable voters that have room.</summary>
    private void LeadOnlyWithRoom(MonoMs now)
    {
        if (!Engine.IsStorageFullOn(Self))
        {
            return;
        }

        foreach (var replica in _order)
        {
            var core = Engine.Find(replica.Group)!;
            if (core.Role != RaftRole.Leader || IsHandingOver(replica.Group))
            {
                continue;
            }

            foreach (var member in core.Configuration.Members)
            {
                var mayTake = member.Kind == MemberKind.Voter && member.Node != Self
                    && core.IsHeard(member.Replica, now) && !Engine.IsStorageFullOn(member.Node);
                if (mayTake && BeginHandover(replica.Group, member.Replica, now))
                {
                    break;
                }
            }
        }
    }
}
