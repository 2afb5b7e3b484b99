namespace TimeMachine.Core.Log;

/// <summary>Selects the stretches to replay: from the oldest needed segment up to the torn tail.</summary>
internal sealed class RecoveryPlan
{
    private RecoveryPlan(LogOptions options, LogScan scan)
    {
        Options = options;
        Cut(scan.Chain, scan.Chain, Stretches);
        Cut(scan.Detached, scan.Chain, DetachedStretches);
    }

    public LogOptions Options { get; }

    public List<LogStretch> Stretches { get; } = [];

    /// <summary>The stretches before a lost segment. They only show which groups exist.</summary>
    public List<LogStretch> DetachedStretches { get; } = [];

    /// <summary>The segments to keep, oldest first.</summary>
    public List<FoundSegment> Segments { get; } = [];

    /// <summary>Whether a needed segment is missing.</summary>
    public bool IsSegmentLost { get; private set; }

    /// <summary>Whether the last segment's file is truncated where a batch may have been.</summary>
    public bool IsEndLost { get; private set; }

    public bool IsTailCut { get; private set; }

    /// <summary>The end of the last stretch to replay.</summary>
    public LogPosition Tail { get; private set; }

    /// <summary>The slot that contains the tail; -1 for none.</summary>
    public int TailSlot { get; private set; } = -1;

    /// <summary>The lowest epoch that is still needed; 0 in an empty log.</summary>
    public uint OldestEpoch { get; private set; }

    public long LastBatch { get; private set; }

    public static RecoveryPlan Of(LogOptions options, LogScan scan)
    {
        var plan = new RecoveryPlan(options, scan);
        plan.CutTail();
        plan.DropUnneeded(scan.Chain);
        plan.IsEndLost = scan.Chain is [.., { IsWhole: false } last] && !plan.HasSpaceAfterTail(last);
        return plan;
    }

    private void Cut(List<FoundSegment> segments, List<FoundSegment> chain, List<LogStretch> into)
    {
        foreach (var segment in segments)
        {
            var isLast = segments != chain || segment == chain[^1];
            LogStretch.Cut(segment, Options.LogId, isLast, into);
        }
    }

    // Nothing is cut below the highest position that any batch records as synced. Corruption there is damage.
    private void CutTail()
    {
        var synced = default(LogPosition);
        foreach (var stretch in Stretches)
        {
            if (stretch.Header.Synced > synced)
            {
                synced = stretch.Header.Synced;
            }
        }

        var walk = new RecordWalk();
        for (var at = 0; at < Stretches.Count; at++)
        {
            if (Stretches[at].Position < synced)
            {
                continue;
            }

            walk.Walk(Stretches[at]);
            if (!walk.IsIntact)
            {
                IsTailCut = true;
                Stretches.RemoveRange(at, Stretches.Count - at);
            }
        }
    }

    private bool HasSpaceAfterTail(FoundSegment last)
    {
        var end = last.Epoch == Tail.Epoch ? Tail.Offset : LogFormat.BlockBytes;
        return last.Bytes.Length >= end + LogFormat.BatchHeaderBytes
            && !(BatchHeader.TryRead(last.Bytes.Span[end..], out var next) && next.Epoch == last.Epoch);
    }

    private void DropUnneeded(List<FoundSegment> chain)
    {
        foreach (var stretch in Stretches)
        {
            OldestEpoch = Math.Max(OldestEpoch, stretch.Header.OldestEpoch);
            LastBatch = Math.Max(LastBatch, stretch.Header.Number);
        }

        Stretches.RemoveAll(stretch => stretch.Segment.Epoch < OldestEpoch);
        DetachedStretches.RemoveAll(stretch => stretch.Segment.Epoch < OldestEpoch);
        if (Stretches.Count == 0)
        {
            return;
        }

        var last = Stretches[^1];
        Tail = new LogPosition(last.Segment.Epoch, last.EndOffset);
        TailSlot = last.Segment.Slot;

        // A needed segment had at least one batch, so a segment without any counts as lost.
        IsSegmentLost = Stretches[0].Segment.Epoch > OldestEpoch;
        foreach (var segment in chain)
        {
            if (segment.Epoch >= OldestEpoch && segment.Epoch <= Tail.Epoch)
            {
                Segments.Add(segment);
            }
        }
    }
}
