using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Engine;

/// <summary>Replaces the heartbeats and timers of idle groups with one <see cref="Pulse"/> for each peer.</summary>
/// <remarks>
/// A pulse and its response each name all their groups, so the nodes need no agreement about which groups are quiet.
/// A replica that is closed, restarted, deposed or busy is missing from the next one, and its counterpart wakes. A
/// replica that wakes is in the state in which heartbeats would have left it, so waking is always safe.
/// </remarks>
internal sealed class QuietGroups(
    RaftOptions options, ulong session, Func<GroupId, GroupSlot?> slotOf, Func<NodeId, PeerLink> linkOf)
{
    private readonly List<GroupId> _found = [];
    private MonoMs _lastTick;
    private MonoMs _nextBeat = MonoMs.Never;

    /// <summary>The open groups that need ticks, in no particular order.</summary>
    public List<GroupSlot> Awake { get; } = [];

    /// <summary>Adds a group to <see cref="Awake"/>.</summary>
    public void Add(GroupSlot slot)
    {
        slot.AwakeIndex = Awake.Count;
        slot.AwakeBeatCount = 0;
        Awake.Add(slot);
    }

    /// <summary>Removes a group that is being closed.</summary>
    public void Close(GroupSlot slot)
    {
        Wake(slot);
        Remove(slot);
    }

    /// <summary>Gives a quiet group its timers back. This sends no message.</summary>
    public void Wake(GroupSlot slot)
    {
        if (slot.AwakeIndex is not null)
        {
            return;
        }

        Add(slot);
        if (slot.QuietLeader is { } leader)
        {
            leader.Followed.Remove(slot.Core.Group);
            slot.Core.WakeFollower(leader.PulsedAt);
            slot.QuietLeader = null;
            return;
        }

        foreach (var follower in slot.QuietFollowers)
        {
            follower.Led.Remove(slot.Core.Group);
        }

        slot.QuietFollowers.Clear();
        slot.Core.WakeLeader(_lastTick);
    }

    /// <summary>Makes the settled leaders quiet, and sends the pulses. Called at each heartbeat interval.</summary>
    public void Beat(List<PeerLink> links, MonoMs now)
    {
        for (var i = Awake.Count - 1; i >= 0; i--)
        {
            if (Awake[i] is { IsTouched: false, WantsRound: false, Transfers.Count: 0, Core.MayLeadQuietly: true })
            {
                LeadQuietly(Awake[i], now);
            }
        }

        // A pause of this process counts as silence, so leaders that reach no follower after it wake at the next tick.
        var dueAt = _nextBeat < now ? _nextBeat : now;
        _nextBeat = now + options.HeartbeatMs;
        foreach (var link in links)
        {
            link.DeferredBytes = 0;
            var pair = link.Quiet;
            pair.UnansweredSince = pair.Led.IsEmpty ? null : pair.UnansweredSince ?? dueAt;
            if (!pair.Led.IsEmpty)
            {
                new Pulse(IsResponse: false, session, now, pair.Led.Bytes).Write(link.Control);
            }
        }
    }

    /// <summary>Wakes the groups of silent peers, so that their own timers start elections and check quorums. Called
    /// at least at each heartbeat interval, so a group is awake before its shortest timeout ends.</summary>
    public void Tick(List<PeerLink> links, MonoMs now)
    {
        _lastTick = now;
        var silentSince = now - (options.ElectionMinMs - options.HeartbeatMs);
        foreach (var link in links)
        {
            if (link.Quiet.PulsedAt <= silentSince)
            {
                WakeMissing(link.Quiet.Followed, default);
            }

            if (link.Quiet.UnansweredSince <= silentSince)
            {
                WakeMissing(link.Quiet.Led, default);
            }
        }
    }

    /// <summary>Called when a peer's batch is from another process than the previous one. That process may have lost
    /// entries, so each leader must send it a heartbeat before it relies on pulses.</summary>
    public void OnRestart(PeerLink link)
    {
        WakeMissing(link.Quiet.Led, default);
        foreach (var slot in Awake)
        {
            slot.Core.WakeLeader(_lastTick);
        }
    }

    public void Receive(PeerLink link, in Pulse pulse, MonoMs now)
    {
        if (!pulse.IsResponse)
        {
            Answer(link, pulse, now);
        }
        else if (pulse.Session == session && pulse.SentAt > link.Quiet.Contact.SentAt && pulse.SentAt <= now)
        {
            TakeResponse(link.Quiet, pulse, now);
        }
    }

    /// <summary>The response promises that its groups refuse candidates for the minimum election timeout.</summary>
    private void Answer(PeerLink link, in Pulse pulse, MonoMs now)
    {
        // The missing groups wake first, because this pulse must not delay their elections.
        var pair = link.Quiet;
        WakeMissing(pair.Followed, pulse.Groups.Span);
        pair.PulsedAt = now;
        GroupBits.Subtract(pulse.Groups.Span, pair.Followed.Bytes.Span, _found);
        foreach (var group in _found)
        {
            if (slotOf(group) is { Transfers.Count: 0 } slot && slot.Core.MayFollowQuietly(link.Peer))
            {
                Remove(slot);
                slot.QuietLeader = pair;
                pair.Followed.Add(group);
            }
        }

        // If this node sends pulses too, the response travels with the next one. That halves an idle node's batches.
        var mayWait = link.Control.Length == 0 && !pair.Led.IsEmpty;
        (pulse with { IsResponse = true, Groups = pair.Followed.Bytes }).Write(link.Control);
        link.DeferredBytes = mayWait ? link.Control.Length : 0;
    }

    private void TakeResponse(QuietPair pair, in Pulse response, MonoMs now)
    {
        // The missing groups wake first, because this response must not confirm their leaders.
        GroupBits.Subtract(pair.Led.Bytes.Span, response.Groups.Span, _found);
        foreach (var group in _found)
        {
            var slot = slotOf(group)!;
            if (slot.QuietSince <= response.SentAt)
            {
                Wake(slot);
            }
        }

        (pair.Contact.SentAt, pair.Contact.AnsweredAt, pair.UnansweredSince) = (response.SentAt, now, null);
    }

    private void LeadQuietly(GroupSlot slot, MonoMs now)
    {
        Remove(slot);
        slot.QuietSince = now;
        foreach (var member in slot.Core.Configuration.Members)
        {
            if (member.Replica != slot.Core.Self)
            {
                var pair = linkOf(member.Node).Quiet;
                pair.Led.Add(slot.Core.Group);
                slot.QuietFollowers.Add(pair);
                slot.Core.ShareContact(member.Replica, pair.Contact, now);
            }
        }
    }

    private void WakeMissing(GroupBits quiet, ReadOnlySpan<byte> named)
    {
        GroupBits.Subtract(quiet.Bytes.Span, named, _found);
        foreach (var group in _found)
        {
            Wake(slotOf(group)!);
        }
    }

    /// <summary>Removes a group from <see cref="Awake"/>. The last one takes its place.</summary>
    private void Remove(GroupSlot slot)
    {
        Invariant.Require(slot.AwakeIndex is not null);
        var last = Awake[^1];
        (Awake[slot.AwakeIndex.Value], last.AwakeIndex) = (last, slot.AwakeIndex);
        Awake.RemoveAt(Awake.Count - 1);
        slot.AwakeIndex = null;
    }
}
