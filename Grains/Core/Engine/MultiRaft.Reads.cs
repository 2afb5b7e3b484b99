using TimeMachine.Core.Log;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Engine;

/// <content>Entries that lagging peers need from the log on disk.</content>
public sealed partial class MultiRaft
{
    // At most one read per peer: a new request replaces the waiting one.
    private readonly List<(GroupSlot Slot, EntryRead Read)> _waitingReads = [];
    private bool _mayReadAgain;

    private void RequestReads(GroupSlot slot, EngineOutput output)
    {
        foreach (var read in _ready.EntryReads)
        {
            var replaced = (slot, read.Peer); // Capturing the parameter itself would allocate at each call.
            _waitingReads.RemoveAll(waiting => (waiting.Slot, waiting.Read.Peer) == replaced);
            if (!TryRequestRead(slot.Core, read, output))
            {
                _waitingReads.Add((slot, read));
            }
        }
    }

    /// <summary>Retries waiting reads after a sync, which gives rewritten entries their new locations.</summary>
    private void RequestWaitingReads(EngineOutput output)
    {
        if (!_mayReadAgain)
        {
            return;
        }

        _mayReadAgain = false;
        for (var i = _waitingReads.Count - 1; i >= 0; i--)
        {
            var (slot, read) = _waitingReads[i];
            if (slot.Core.Role != RaftRole.Leader || TryRequestRead(slot.Core, read, output))
            {
                _waitingReads.RemoveAt(i);
            }
        }
    }

    /// <summary>Asks the host to read the entries that can be located.</summary>
    /// <returns>False if the first entry is being rewritten to another segment. It still exists, but has no location
    /// until the sync.</returns>
    private bool TryRequestRead(RaftCore core, EntryRead read, EngineOutput output)
    {
        var locations = new List<LogLocation>();
        var bytes = 0;
        for (var index = read.First; index <= read.Last && bytes < read.BytesMax; index += 1)
        {
            if (!_log.TryLocate(core.Group, index, out var location))
            {
                break;
            }

            locations.Add(location);
            bytes += location.Length;
        }

        if (locations.Count == 0 && read.First >= _log.FirstKept(core.Group))
        {
            return false;
        }

        output.EntryReads.Add(new EntryReadRequest(core.Group, read.Peer, read.First, locations));
        return true;
    }
}
