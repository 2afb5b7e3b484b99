using TimeMachine.Core.Log;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Checkers;

/// <summary>A segment of a node's log may be overwritten only after a synced batch has declared it obsolete. Otherwise
/// a loss of power could keep the new bytes, and lose the copies of the old ones.</summary>
/// <remarks>It knows only the segments that one process has written to one log.</remarks>
internal sealed class SlotChecker(World world)
{
    private readonly Dictionary<int, uint> _epochsBySlot = [];
    private readonly Queue<(long Number, uint OldestEpoch)> _unsynced = [];
    private uint _oldestNeeded;

    public void OnWritten(LogBatch batch)
    {
        if (_epochsBySlot.TryGetValue(batch.Slot, out var old) && old != batch.Epoch && old >= _oldestNeeded)
        {
            world.Violate("slot-reused", $"segment {batch.Epoch} overwrites {old}, which the synced log still needs");
        }

        _epochsBySlot[batch.Slot] = batch.Epoch;
        _unsynced.Enqueue((batch.Number, batch.OldestEpoch));
    }

    public void OnSynced(long batch)
    {
        while (_unsynced.TryPeek(out var first) && first.Number <= batch)
        {
            _oldestNeeded = _unsynced.Dequeue().OldestEpoch;
        }
    }
}
