namespace TimeMachine.Core.Raft;

/// <content>Leadership transfer (thesis 3.10).</content>
public sealed partial class RaftCore
{
    private MonoMs _transferEnd;

    /// <summary>The voter that leadership is being handed to; none outside of a transfer.</summary>
    public ReplicaId TransferTarget { get; private set; }

    /// <summary>Whether the previous leader left by a transfer, and so was alive when it left. It remains set if the
    /// transfer's election must be repeated, and while this replica leads afterwards.</summary>
    public bool FollowsTransfer { get; private set; }

    /// <summary>Starts a leadership transfer to another voter. Proposals are refused meanwhile. The transfer is
    /// abandoned after the maximum election timeout.</summary>
    public TransferStatus TransferLeadership(ReplicaId target, MonoMs now)
    {
        if (Role != RaftRole.Leader)
        {
            return TransferStatus.NotLeader;
        }

        if (target == Self || Find(target) is not { IsVoter: true } peer)
        {
            return TransferStatus.Invalid;
        }

        if (TransferTarget != ReplicaId.None)
        {
            return TransferTarget == target ? TransferStatus.Accepted : TransferStatus.Busy;
        }

        _lastNow = now;
        TransferTarget = target;
        _transferEnd = now + _options.ElectionMaxMs;
        _mustSend = true;
        peer.IsNudged = peer.Match < Log.LastIndex;
        TryFinishTransfer(peer);
        return TransferStatus.Accepted;
    }

    /// <summary>Sends TimeoutNow once the target has caught up. It may be lost, so each heartbeat repeats it.</summary>
    private void TryFinishTransfer(Progress peer)
    {
        if (peer.Replica == TransferTarget && peer.Match == Log.LastIndex)
        {
            _messages.Add(To(peer.Replica, RaftMessageKind.TimeoutNow));
        }
    }

    private void CheckTransfer(MonoMs now)
    {
        if (TransferTarget != ReplicaId.None && now >= _transferEnd)
        {
            TransferTarget = ReplicaId.None;
        }
    }

    /// <summary>Asks the most up-to-date voter to campaign, so that the group need not wait for a timeout.</summary>
    private void OfferLeadership()
    {
        if (_peers.FurthestVoter() is { } best)
        {
            _messages.Add(To(best.Replica, RaftMessageKind.TimeoutNow));
        }
    }

    private void TakeTimeoutNow(in RaftMessage message, MonoMs now)
    {
        if (message.From == Leader && Role != RaftRole.Leader && MayCampaign)
        {
            BecomeCandidate(now, isForced: true);
        }
    }
}
