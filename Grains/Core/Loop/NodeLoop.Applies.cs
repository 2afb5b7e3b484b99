using TimeMachine.Core.Engine;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Loop;

/// <content>Applies committed entries to the state machines. A turn applies a limited number, so that a backlog does
/// not delay heartbeats. It stops early when a webhook is due.</content>
public sealed partial class NodeLoop
{
    private const int AppliedEntriesMax = 256;

    /// <summary>A turn stops applying entries once it has applied this many bytes of payload.</summary>
    private const int AppliedBytesMax = 1 << 20;

    /// <summary>The most entries of one group that are applied before the next group's.</summary>
    private const int SliceEntriesMax = 32;

    /// <summary>A turn begins no further slice after this time. The cost of an entry varies a thousandfold.</summary>
    private const int AppliedMsMax = 3;

    private readonly ApplyQueue _toApply = new();

    private bool MayApply => !_toApply.IsEmpty && !Core.IsApplyBlocked;

    private void Apply(EngineOutput engine, MonoMs endAt)
    {
        foreach (var range in engine.Applies)
        {
            _toApply.Add(range);
        }

        var entriesLeft = AppliedEntriesMax;
        var bytesLeft = AppliedBytesMax;
        while (entriesLeft > 0 && bytesLeft > 0 && MayApply)
        {
            ApplySlice(_toApply.Take(), ref entriesLeft, ref bytesLeft);
            if (_attempts.IsWriteDue || _output.HasIndexedEnough || Now >= endAt)
            {
                return;
            }
        }
    }

    private void ApplySlice(in ApplyRange range, ref int entriesLeft, ref int bytesLeft)
    {
        if (Core.Find(range.Group) is not { IsDamaged: false } replica || replica.Id != range.Replica)
        {
            return;
        }

        var log = Core.Engine.Find(range.Group)!.Log;
        var bytesLeftMin = Math.Max(0, bytesLeft - CommandBatch.BytesMax);
        var last = range.First;
        for (var count = 1; ; count++, last += 1)
        {
            entriesLeft--;
            if (replica.TryGetEntry(log, last, out var entry))
            {
                bytesLeft -= entry.Payload.Length;
            }

            if (last == range.Last || count == SliceEntriesMax || entriesLeft == 0 || bytesLeft <= bytesLeftMin)
            {
                break;
            }
        }

        last = Core.Apply(range with { Last = last }, Now, _output);
        if (last < range.Last)
        {
            _toApply.Add(range with { First = last + 1 });
            PauseIfCold(replica, log);
        }
    }

    /// <summary>A replica that waits for the disk gets no turns until its read or write has ended.</summary>
    private void PauseIfCold(GroupReplica replica, RaftLog log)
    {
        if (replica.ApplyRows.IsWaiting || Core.Fitness.DataDisk.Blocks(replica.Group))
        {
            _toApply.Pause(replica.Group);
        }
        else if (!replica.TryGetEntry(log, replica.Point.Index + 1, out _))
        {
            _toApply.Pause(replica.Group);
            _logReads.Replay(replica);
        }
    }
}
