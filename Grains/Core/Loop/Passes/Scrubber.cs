using System.Linq;
using TimeMachine.Core.Log;
using TimeMachine.Core.Node;

namespace TimeMachine.Core.Loop;

/// <summary>Reads all files of a node slowly, so that damage is found while the other replicas are still intact. A
/// job's row may otherwise stay unread for years.</summary>
/// <remarks>Segments are read from the newest to the oldest. A segment that is written meanwhile waits for the next
/// pass, so a pass ends under any load.</remarks>
internal sealed class Scrubber(NodeLoop loop, LoopPorts ports, ScrubOptions options, LogRenewal renewal)
    : DiskPass(loop, ports, "scrub", options.PeriodMs)
{
    /// <summary>With the size of a step, this limits the rate: 100 MiB a second by default.</summary>
    private const int StepMsMin = 10;

    /// <summary>A pass is spread over this part of the period, which leaves time for restarts and for growth.</summary>
    private const int SpreadPercent = 90;

    protected override void VisitStore(GroupReplica replica, IStoreFiles files)
    {
        var from = Progress.Place;
        var begunAt = Loop.Now;
        Ports.Background.Fetch(replica.Group, FetchPriority.Bulk, () => RunOnStore(replica.Group, files, () =>
        {
            var step = files.Scrub(from, options.StepBytes);
            return () => End(step, begunAt);
        }));
    }

    protected override void VisitLog()
    {
        var from = Progress.Place;
        var begunAt = Loop.Now;
        var segment = Loop.Core.Engine.Log.ListSynced()
            .FindLast(segment => from.Segment == 0 || segment.Epoch <= from.Segment);
        if (segment.Epoch == 0)
        {
            End(default, begunAt);
            return;
        }

        // The segment's header is left out. Each batch has a copy of it, and a crash may have torn it.
        var offset = segment.Epoch == from.Segment ? (int)from.Offset : 0;
        var rest = After(segment, Math.Max(offset, LogFormat.BlockBytes));
        Ports.Background.Fetch(FetchPriority.Bulk, () => Ports.Background.Post(Try(GroupId.System, () =>
        {
            var intactBytes = Verify(rest, Math.Min(rest.Length, options.StepBytes), out var isDamaged);
            return () => EndInLog(After(rest, intactBytes), isDamaged, intactBytes, begunAt);
        })));
    }

    private static LogLocation After(LogLocation part, int bytes) =>
        part with { Offset = part.Offset + bytes, Length = Math.Max(0, part.Length - bytes) };

    /// <summary>Runs in the background. Verifies the batches within a size, and at least one.</summary>
    /// <returns>The size of the intact batches.</returns>
    private int Verify(LogLocation rest, int size, out bool isDamaged)
    {
        var bytes = new byte[size];
        isDamaged = size > 0 && !TryReadLog(rest with { Length = size }, bytes);
        var at = 0;
        while (at < size && !isDamaged)
        {
            var batchBytes = BatchCheck.SizeOf(bytes.AsSpan(at), rest.Epoch) ?? int.MaxValue;
            if (batchBytes > size - at && batchBytes <= rest.Length - at)
            {
                return at > 0 ? at : Verify(rest, batchBytes, out isDamaged);
            }

            isDamaged = batchBytes > size - at || !BatchCheck.IsIntact(bytes.AsSpan(at, batchBytes));
            at += isDamaged ? 0 : batchBytes;
        }

        return at;
    }

    /// <summary>A bad sector counts as damage here, because a renewal of the log discards no replica.</summary>
    private bool TryReadLog(LogLocation part, byte[] into)
    {
        try
        {
            return Ports.Scrub!.TryReadLog(part, into);
        }
        catch (System.IO.IOException error) when (BadSector.IsCauseOf(error))
        {
            return false;
        }
    }

    /// <summary>A renewal repairs the log from memory. If it needs a damaged entry, it reports that like any read.
    /// </summary>
    private void EndInLog(LogLocation rest, bool isDamaged, int bytes, MonoMs begunAt)
    {
        // The slot of a recycled segment may have been reused during the read.
        var segments = Loop.Core.Engine.Log.ListSynced();
        if (isDamaged && segments.Exists(segment => segment.Epoch == rest.Epoch))
        {
            Ports.Observer.OnLogDamaged(rest.Slot, rest.Offset);
            renewal.Begin();
        }

        if (rest.Length > 0 && !isDamaged)
        {
            End(new ScrubStep(new ScrubPlace(rest.Epoch, rest.Offset), bytes), begunAt);
            return;
        }

        var older = segments.FindLast(segment => segment.Epoch < rest.Epoch);
        End(new ScrubStep(older.Epoch == 0 ? null : new ScrubPlace(older.Epoch, 0), bytes), begunAt);
    }

    /// <summary>Each step gets the share of the period that its bytes have of all bytes.</summary>
    private void End(ScrubStep step, MonoMs begunAt)
    {
        var totalBytes = Loop.Core.Replicas.Sum(replica => Loop.FilesOf(replica.Group)?.Bytes ?? 0)
            + Loop.Core.Engine.Log.ListSynced().Sum(static segment => (long)segment.Length);
        var spreadMs = PeriodMs * SpreadPercent / 100;
        var stepMs = (long)((Int128)spreadMs * step.Bytes / Math.Max(step.Bytes + 1, totalBytes));
        Continue(step.Next, begunAt + Math.Max(StepMsMin, stepMs));
    }
}
