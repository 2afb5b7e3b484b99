using System.IO;
using System.Runtime.InteropServices;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Log;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Loop;

/// <summary>Reads entries that have left memory, in the background: for lagging peers, and for a replay.</summary>
internal sealed class LogReads(NodeLoop loop, LoopPorts ports, ApplyQueue toApply)
{
    private const int ReplayBytesMax = 128 * 1024;

    /// <summary>At most this many replicas read or hold entries for a replay.</summary>
    private const int ReplaysMax = 16;

    private readonly List<GroupReplica> _waiting = [];
    private readonly List<GroupReplica> _reading = [];
    private readonly List<GroupReplica> _holding = [];

    private MultiRaft Engine => loop.Core.Engine;

    public void ReadForPeer(EntryReadRequest request) => ports.Background.Fetch(request.Group, FetchPriority.Call, () =>
    {
        var entries = new List<Entry>();
        try
        {
            Read(request.Locations, entries);
        }
        catch (IOException failure)
        {
            // Without any entry, the peer gets a snapshot.
            ports.Background.Post(() => loop.NoteDiskError(request.Group, failure));
        }

        ports.Background.Post(
            () => Engine.OnEntriesRead(request.Group, request.Peer, request.First, CollectionsMarshal.AsSpan(entries)));
    });

    /// <summary>Notes that a replica's next committed entry is not in memory.</summary>
    public void Replay(GroupReplica replica)
    {
        if (!_waiting.Contains(replica) && !_reading.Contains(replica))
        {
            _waiting.Add(replica);
        }
    }

    /// <summary>Begins the reads for which there is room. It is called in each turn.</summary>
    public void BeginReplays()
    {
        if (_waiting.Count + _holding.Count == 0)
        {
            return;
        }

        _holding.RemoveAll(replica => replica.Replayed.Count == 0 || !IsOpen(replica));
        _waiting.RemoveAll(replica => !IsOpen(replica) || TryBegin(replica));
    }

    private bool IsOpen(GroupReplica replica) => loop.Core.Find(replica.Group) == replica && !replica.IsDamaged;

    private bool TryBegin(GroupReplica replica)
    {
        // An entry that is being rewritten has no location until the next sync.
        if (_reading.Count + _holding.Count >= ReplaysMax || Locate(replica) is not { Count: > 0 } locations)
        {
            return false;
        }

        _reading.Add(replica);
        ports.Background.Fetch(replica.Group, FetchPriority.Due, () =>
        {
            // A failed read ends the process: the entry may be intact.
            var entries = new List<Entry>();
            Read(locations, entries);
            ports.Background.Post(() => End(replica, locations[0], entries));
        });
        return true;
    }

    /// <summary>Only committed entries are read, because a leader may still replace the others.</summary>
    private List<LogLocation> Locate(GroupReplica replica)
    {
        var raft = Engine.Find(replica.Group)!;
        var locations = new List<LogLocation>();
        var index = replica.Point.Index + 1;
        for (var bytes = 0; bytes < ReplayBytesMax && index <= raft.CommitIndex; index += 1)
        {
            if (index >= raft.Log.WindowFirst || !Engine.Log.TryLocate(replica.Group, index, out var location))
            {
                break;
            }

            locations.Add(location);
            bytes += location.Length;
        }

        return locations;
    }

    private void End(GroupReplica replica, LogLocation first, List<Entry> entries)
    {
        _reading.Remove(replica);
        if (!IsOpen(replica))
        {
            return;
        }

        // If the entry has moved during the read, its old slot may have been reused. That is no damage.
        if (entries.Count == 0 && Engine.Log.TryLocate(first.Group, first.Index, out var present) && present == first)
        {
            loop.LoseReplica(replica.Group, $"an entry in slot {first.Slot} of the log has a wrong checksum");
            return;
        }

        replica.Replayed.AddRange(entries);
        _holding.Add(replica);
        toApply.Resume(replica.Group);
    }

    /// <summary>Runs in the background. It stops at the first entry that fails verification.</summary>
    private void Read(IEnumerable<LogLocation> locations, List<Entry> into)
    {
        foreach (var location in locations)
        {
            var bytes = new byte[location.Length];
            if (!ports.Disk.TryRead(location, bytes) || !LogRecordReader.TryRead(bytes, location, out var entry))
            {
                return;
            }

            into.Add(new Entry(entry.Index, entry.Term, (EntryKind)entry.Kind, entry.Payload));
        }
    }
}
