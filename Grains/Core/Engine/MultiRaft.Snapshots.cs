using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Engine;

/// <content>
/// Snapshots of replicas (Raft snapshots): the leader asks its host for one part at a time and repeats it until the
/// peer has staged it; the follower hands parts to its host and acknowledges the last once the whole is durable.
/// </content>
public sealed partial class MultiRaft
{
    private readonly List<ChunkRead> _chunkReads = [];
    private readonly List<ulong> _snapshotsEnded = [];
    private readonly Dictionary<NodeId, int> _transfersTo = [];

    /// <summary>A part of a snapshot was read, or (null configuration) the snapshot cannot be read.</summary>
    /// <param name="request">What was asked for.</param>
    /// <param name="index">The snapshot's index: its state has applied exactly the entries up to here.</param>
    /// <param name="term">The term of the entry at the index.</param>
    /// <param name="configuration">The configuration at the index; null gives the transfer up.</param>
    /// <param name="part">The bytes, and whether the snapshot ends with them; only a last part may be empty.</param>
    public void OnChunkRead(
        in ChunkRead request,
        LogIndex index,
        Term term,
        Configuration? configuration,
        (ReadOnlyMemory<byte> Bytes, bool IsLast) part)
    {
        var slot = Slot(request.Group);
        if (slot is null || !TryFindTransfer(slot, request.Peer, request.SnapshotId, out var transfer)
            || transfer.Offset != request.Offset)
        {
            return;
        }

        Touch(slot);
        if (configuration is null || slot.Core.Role != RaftRole.Leader)
        {
            EndTransfer(slot, transfer, isDelivered: false);
            return;
        }

        transfer.Index = index;
        slot.Core.OnSnapshotRead(transfer.Peer, index);
        transfer.Part = new RaftMessage
        {
            Kind = RaftMessageKind.InstallSnapshot,
            Group = request.Group,
            From = slot.Core.Self,
            To = request.Peer,
            Term = slot.Core.Term,
            Index = index,
            LogTerm = term,
            SnapshotId = transfer.SnapshotId,
            Offset = transfer.Offset,
            IsLast = part.IsLast,
            ChunkBytes = part.Bytes,
            ConfigurationBytes = configuration.Encode(),
        };
        transfer.Tries = 0;
        transfer.RetryAt = default(MonoMs);
    }

    /// <summary>A part that arrived is staged; the next one is wanted.</summary>
    public void OnChunkStaged(in ChunkArrival arrival)
    {
        var slot = Slot(arrival.Group);
        if (slot?.Arrival is { } staged && staged.SnapshotId == arrival.SnapshotId
            && staged.NextOffset == arrival.Offset)
        {
            staged.NextOffset = arrival.Offset + arrival.Bytes.Length;
            staged.IsStaging = false;
            AnswerChunk(slot, staged, isLast: false);
        }
    }

    /// <summary>
    /// The whole snapshot is durable in the job store: the group's log begins anew behind it, and the leader is told
    /// once that is synced too. Each last part that was given out ends by this or by <see cref="OnSnapshotFailed"/>: no
    /// other snapshot is taken before.
    /// </summary>
    /// <returns>False if the snapshot is not wanted any more, or the log has no room just now.</returns>
    public bool OnSnapshotInstalled(in ChunkArrival arrival)
    {
        var slot = Slot(arrival.Group);
        if (slot?.Arrival is not { } staged || staged.SnapshotId != arrival.SnapshotId)
        {
            return false;
        }

        slot.Arrival = null;
        var core = slot.Core;
        var encoded = arrival.Configuration.Encode();
        var (group, index, term) = (core.Group, arrival.Index, arrival.Term);
        var mustRestart = core.MustRestartLog(index, term);
        if (index <= core.AppliedIndex || (!mustRestart && index > core.PersistedIndex))
        {
            // The replica comes as far by committed entries, which are on their way to its log.
            return false;
        }

        if (mustRestart && !TryAppend(() => _log.RestartGroup(group, index, term, encoded)))
        {
            return false;
        }

        slot.Checkpoint = index;
        _log.SetCheckpoint(group, index);
        core.OnSnapshotInstalled(index, term, arrival.Configuration);
        Recount(slot);
        Touch(slot);
        staged.NextOffset = arrival.Offset + arrival.Bytes.Length;
        AnswerChunk(slot, staged, isLast: true);
        return true;
    }

    /// <summary>The host could not stage or install the snapshot: the leader begins again.</summary>
    public void OnSnapshotFailed(in ChunkArrival arrival)
    {
        var slot = Slot(arrival.Group);
        if (slot?.Arrival is { } staged && staged.SnapshotId == arrival.SnapshotId)
        {
            slot.Arrival = null;
        }
    }

    private void AnswerChunk(GroupSlot slot, SnapshotArrival staged, bool isLast) =>
        SendAfterSync(slot, new RaftMessage
        {
            Kind = RaftMessageKind.InstallSnapshotResponse,
            Group = slot.Core.Group,
            From = slot.Core.Self,
            To = staged.From,
            Term = slot.Core.Term,
            SnapshotId = staged.SnapshotId,
            Offset = staged.NextOffset,
            IsLast = isLast,
        });

    private void StartSnapshots(GroupSlot slot, EngineOutput output)
    {
        foreach (var need in _ready.SnapshotNeeds)
        {
            if (slot.Transfers.ContainsKey(need.Peer))
            {
                continue;
            }

            TryFindNode(slot, need.Peer, out var node);
            var count = _transfersTo.GetValueOrDefault(node);
            if (count >= _options.SnapshotsMax)
            {
                // The leader probes the peer again after the next heartbeats.
                slot.Core.OnSnapshotSendFinished(need.Peer, default, delivered: false);
            }
            else
            {
                _transfersTo[node] = count + 1;
                var transfer = new SnapshotTransfer(_seeds.Next() | 1, need.Peer, node);
                slot.Transfers.Add(need.Peer, transfer);
                _chunkReads.Add(ReadOf(slot, transfer));
            }
        }

        _chunkReads.MoveTo(output.ChunkReads);
    }

    private ChunkRead ReadOf(GroupSlot slot, SnapshotTransfer transfer) =>
        new(slot.Core.Group, transfer.Peer, transfer.SnapshotId, transfer.Offset, _options.ChunkBytes);

    private void RetrySnapshots(MonoMs now)
    {
        foreach (var slot in _open)
        {
            if (slot.Transfers.Count == 0)
            {
                continue;
            }

            foreach (var transfer in new List<SnapshotTransfer>(slot.Transfers.Values))
            {
                RetrySnapshot(slot, transfer, now);
            }
        }
    }

    private void RetrySnapshot(GroupSlot slot, SnapshotTransfer transfer, MonoMs now)
    {
        if (slot.Core.Role != RaftRole.Leader || transfer.Tries > _options.ChunkTriesMax)
        {
            EndTransfer(slot, transfer, isDelivered: false);
            return;
        }

        if (transfer.RetryAt is { } retryAt && now >= retryAt && TryFindNode(slot, transfer.Peer, out var node))
        {
            transfer.Tries++;
            transfer.RetryAt = now + _options.ChunkRetryMs;
            RaftMessageCodec.Write(Link(node).Data, transfer.Part, slot.Core.Log);
        }
    }

    /// <summary>The engine's share of a message that the group's Raft has taken in already.</summary>
    private void OnSnapshotMessage(GroupSlot slot, in RaftMessage message, MonoMs now)
    {
        if (message.Term != slot.Core.Term)
        {
            return;
        }

        if (message.Kind == RaftMessageKind.InstallSnapshot && slot.Core.Role == RaftRole.Follower)
        {
            TakeChunk(slot, message);
        }
        else if (message.Kind == RaftMessageKind.InstallSnapshotResponse)
        {
            TakeChunkAnswer(slot, message);
        }
    }

    private void TakeChunk(GroupSlot slot, in RaftMessage message)
    {
        if (message.Index <= slot.Core.CommitIndex || !Configuration.TryDecode(
            message.ConfigurationBytes.Span, out var configuration))
        {
            return;
        }

        if (message.Offset == 0 && slot.Arrival?.SnapshotId != message.SnapshotId
            && slot.Arrival is not { IsFinishing: true })
        {
            slot.Arrival = new SnapshotArrival(message.SnapshotId, message.From, message.Term);
        }

        var arrival = slot.Arrival;
        if (arrival is null || arrival.SnapshotId != message.SnapshotId)
        {
            return;
        }

        if (message.Offset < arrival.NextOffset || arrival.IsStaging)
        {
            // The answer tells the leader that the disk is still writing this part.
            AnswerChunk(slot, arrival, isLast: false);
        }
        else if (message.Offset == arrival.NextOffset)
        {
            arrival.IsStaging = true;
            arrival.IsFinishing = message.IsLast;
            _arrivals.Add(new ChunkArrival(
                slot.Core.Group,
                arrival.SnapshotId,
                message.Offset,
                message.ChunkBytes,
                message.IsLast,
                message.Index,
                message.LogTerm,
                configuration));
        }
    }

    private void TakeChunkAnswer(GroupSlot slot, in RaftMessage message)
    {
        if (!TryFindTransfer(slot, message.From, message.SnapshotId, out var transfer))
        {
            return;
        }

        if (message.IsLast)
        {
            EndTransfer(slot, transfer, isDelivered: true);
        }
        else if (message.Offset > transfer.Offset)
        {
            transfer.Offset = message.Offset;
            transfer.RetryAt = null;
            transfer.Tries = 0;
            _chunkReads.Add(ReadOf(slot, transfer));
            Touch(slot);
        }
        else if (message.Offset == transfer.Offset)
        {
            transfer.Tries = 0;
        }
    }

    private void EndTransfer(GroupSlot slot, SnapshotTransfer transfer, bool isDelivered)
    {
        slot.Transfers.Remove(transfer.Peer);
        _transfersTo[transfer.Node]--;
        _snapshotsEnded.Add(transfer.SnapshotId);
        Touch(slot);
        slot.Core.OnSnapshotSendFinished(transfer.Peer, transfer.Index, isDelivered);
    }

    private static bool TryFindTransfer(
        GroupSlot slot, ReplicaId peer, ulong snapshotId, out SnapshotTransfer transfer) =>
        slot.Transfers.TryGetValue(peer, out transfer!) && transfer.SnapshotId == snapshotId;
}
