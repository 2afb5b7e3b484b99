using TimeMachine.Core.Log;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Engine;

/// <content>The inputs that the host passes to the engine between turns.</content>
public sealed partial class MultiRaft
{
    /// <summary>Appends a copy of encoded commands to a group that this node leads. If they are committed in the
    /// current term, they are at <paramref name="index"/>.</summary>
    public ProposeStatus Propose(GroupId group, ReadOnlySpan<byte> payload, out LogIndex index)
    {
        index = default;
        var slot = Slot(group);
        if (slot is null)
        {
            return ProposeStatus.NotLeader;
        }

        if (_log.IsFull || payload.Length > _options.PayloadBytesMax || !Shares.MayPropose(slot.Core)
            || !_log.TryFit(payload.Length) || !TryTakeRoom(1, payload.Length, _log.EntryRoomKeptBytes))
        {
            return ProposeStatus.Overloaded;
        }

        Touch(slot);
        return slot.Core.Propose(EntryKind.Commands, payload, out index);
    }

    /// <summary>Changes one member of a group that this node leads.</summary>
    public ProposeStatus ProposeConfiguration(GroupId group, ConfigurationChange change, out LogIndex index)
    {
        index = default;
        var slot = Slot(group);
        if (slot is null)
        {
            return ProposeStatus.NotLeader;
        }

        Touch(slot);
        return slot.Core.ProposeConfiguration(change, out index);
    }

    /// <summary>Requests a linearizable read of a group that this node leads. The result appears in
    /// <see cref="EngineOutput.Reads"/> under <paramref name="token"/>.</summary>
    public ReadStatus RequestRead(GroupId group, ulong token)
    {
        var slot = Slot(group);
        if (slot is null)
        {
            return ReadStatus.NotLeader;
        }

        slot.WantsRound = true;
        Touch(slot);
        return slot.Core.RequestRead(token);
    }

    /// <summary>If this node leads the group, requests a heartbeat round, which spreads the commit index.</summary>
    public void Beat(GroupId group)
    {
        if (Slot(group) is { } slot)
        {
            slot.WantsRound = true;
            Touch(slot);
        }
    }

    public TransferStatus TransferLeadership(GroupId group, ReplicaId target, MonoMs now)
    {
        var slot = Require(group);
        Touch(slot);
        return slot.Core.TransferLeadership(target, now);
    }

    /// <summary>Allows or forbids a replica to campaign; see RaftCore.</summary>
    public void SetCampaignAllowed(GroupId group, bool isAllowed)
    {
        var slot = Require(group);
        Touch(slot);
        slot.Core.SetCampaignAllowed(isAllowed);
    }

    /// <inheritdoc cref="RaftCore.LoseRows"/>
    public void LoseRows(GroupId group)
    {
        var slot = Require(group);
        Touch(slot);
        slot.Core.LoseRows();
    }

    /// <summary>Turns a leader into a follower.</summary>
    public void StepDown(GroupId group, MonoMs now)
    {
        var slot = Require(group);
        Touch(slot);
        slot.Core.StepDown(now);
    }

    /// <summary>Starts an election at once, as the only voter of a group does.</summary>
    public void Campaign(GroupId group, MonoMs now)
    {
        var slot = Require(group);
        Touch(slot);
        slot.Core.Campaign(now);
    }

    /// <summary>Called when a log batch and all earlier ones are durable.</summary>
    /// <remarks><paramref name="endedAt"/> is the end of the sync, if that was earlier than this call.</remarks>
    public void OnSynced(long batch, MonoMs now, MonoMs? endedAt = null)
    {
        _lastSynced = batch;
        Syncs.OnSynced(batch, endedAt ?? now);
        _log.OnSynced(batch, now);
        _mayReadAgain = _waitingReads.Count > 0;
        while (_notes.TryPeek(out var note) && note.Batch <= batch)
        {
            _notes.Dequeue();
            var slot = Slot(note.Group);
            if (slot is not null && slot.Core.Self == note.Replica)
            {
                Touch(slot);
                slot.Core.OnPersisted(note.LastIndex, note.LastTerm, note.Term, note.Vote, note.Generation);
            }
        }

        foreach (var link in _linkOrder)
        {
            link.Release(batch);
        }
    }

    /// <summary>Called when a log slot is fully allocated, or when the disk had no room for it.</summary>
    public void OnPrepared(int slot, bool succeeded, MonoMs now) => _log.OnPrepared(slot, succeeded, now);

    /// <summary>Called with the bytes of a live record that recycling rewrites.</summary>
    /// <returns>False if they fail verification: the replica is damaged and the host must remove it.</returns>
    public bool OnRewriteRead(in LogLocation location, ReadOnlyMemory<byte> bytes) =>
        _log.OnRewriteRead(location, bytes);

    /// <summary>Called when the state machine has applied all entries up to <paramref name="applied"/>.</summary>
    public void OnApplied(GroupId group, LogIndex applied)
    {
        var slot = Slot(group);
        if (slot is null || applied <= slot.Core.AppliedIndex)
        {
            return;
        }

        slot.Core.OnApplied(applied);
        Entries.OnApplied(slot, applied);
        Touch(slot);
    }

    /// <summary>Called when a checkpoint is durable. This replica no longer needs the entries up to it.</summary>
    public void OnCheckpoint(GroupId group, LogIndex index)
    {
        var slot = Slot(group);
        if (slot is not null && index > slot.Checkpoint)
        {
            slot.Checkpoint = index;
            ReleaseEntries(slot, _log.HasRoomForPeers, _sealNow);
        }
    }

    /// <summary>Called with the entries read from disk for a lagging peer; empty if they no longer exist.</summary>
    public void OnEntriesRead(GroupId group, ReplicaId peer, LogIndex first, ReadOnlySpan<Entry> entries)
    {
        var slot = Slot(group);
        if (slot is not null)
        {
            slot.Core.OnEntriesRead(peer, first, entries);
            Touch(slot);
        }
    }

    /// <summary>Handles a peer's batch. Its bytes are read only during this call and the next turn.</summary>
    /// <returns><see cref="ErrorCode.None"/>, or the reason why all or the rest of the batch was dropped.</returns>
    public ErrorCode Receive(ReadOnlyMemory<byte> batch, MonoMs now)
    {
        var error = PeerBatchHeader.TryRead(batch.Span, out var header);
        if (error != ErrorCode.None)
        {
            return error;
        }

        if (header.To != Self || header.From == Self)
        {
            return ErrorCode.InvalidRequest;
        }

        if (!TryFollow(header.Level))
        {
            return ErrorCode.VersionTooOld;
        }

        var link = Link(header.From);
        if (header.Session != link.PeerSession)
        {
            _quiet.OnRestart(link);
        }

        link.OnHeader(header, _session);
        Peers.OnBatch(header.From, header.IsStorageFull, now);
        _readings.Add(new ClockReading(header.From, header.DueNow, header.WallNow));
        var body = batch[PeerBatchHeader.Bytes..^PeerBatchHeader.TrailerBytes];
        var position = 0;
        while (position < body.Length)
        {
            if (Pulse.TryRead(body, ref position, out var pulse))
            {
                _quiet.Receive(link, pulse, now);
                continue;
            }

            if (!RaftMessageCodec.TryRead(body, ref position, out var message))
            {
                return ErrorCode.MalformedFormat;
            }

            Deliver(header.From, message, now);
        }

        return ErrorCode.None;
    }

    private void Deliver(NodeId from, in RaftMessage message, MonoMs now)
    {
        var slot = Slot(message.Group);
        if (slot is not null)
        {
            RaiseGeneration(message.Group, message.Term.Generation, now);
        }

        if (!_generations.Admits(message, slot?.Core))
        {
            return;
        }

        if (slot is null || slot.Core.Self != message.To)
        {
            NoteWanted(from, message);
            return;
        }

        // A message without entries can still commit earlier ones. Their next checkpoint makes room in the log.
        var taken = Fit(slot.Core, message);
        var isUseless = taken.EntryCount == 0
            && (message.Index <= slot.Core.CommitIndex || message.Commit <= slot.Core.CommitIndex);
        if (message.EntryCount > 0 && isUseless)
        {
            return;
        }

        slot.Senders[message.From] = from;
        Touch(slot);
        slot.Core.Step(taken, now);
        OnSnapshotMessage(slot, taken, now);
    }

    private void NoteWanted(NodeId from, in RaftMessage message)
    {
        var isFromLeader = message.Kind
            is RaftMessageKind.AppendEntries or RaftMessageKind.Heartbeat or RaftMessageKind.InstallSnapshot;
        if (isFromLeader && !_dead.Contains(message.To) && _wanted.Count < WantedMax)
        {
            _wanted.Add(new ReplicaWanted(message.Group, message.To, from));
        }
    }

    /// <summary>The most unknown replicas reported per turn. More can be dropped, because leaders retry.</summary>
    private const int WantedMax = 256;
}
