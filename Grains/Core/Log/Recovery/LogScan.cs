using System.Linq;

namespace TimeMachine.Core.Log;

/// <summary>The first pass of recovery: finds the segments in the slots and links them into a chain.</summary>
internal sealed class LogScan
{
    private readonly LogOptions _options;
    private readonly Dictionary<uint, FoundSegment> _byEpoch = [];

    private LogScan(LogOptions options) => _options = options;

    public LogRecoveryStatus Status { get; private set; } = LogRecoveryStatus.Recovered;

    /// <summary>The highest epoch of any header or batch in any slot, including obsolete ones. Other logs are included,
    /// because checksums depend on the epoch and not on the log's id.</summary>
    public uint HighestEpoch { get; private set; }

    /// <summary>The highest epoch of this log alone; 0 if there is none.</summary>
    public uint NewestEpoch { get; private set; }

    /// <summary>The highest level in any batch header of this log.</summary>
    public FeatureLevel Level { get; private set; }

    public int ForeignCount { get; private set; }

    /// <summary>The size to which the slots have grown, or else that of a new log.</summary>
    public int SegmentBytes { get; private set; }

    /// <summary>The linked segments that end with the newest one, oldest first.</summary>
    public List<FoundSegment> Chain { get; } = [];

    /// <summary>The segments before a break in the chain, by epoch. They only show which groups exist.</summary>
    public List<FoundSegment> Detached { get; } = [];

    public static LogScan Of(LogOptions options, IReadOnlyList<SegmentImage> images)
    {
        var scan = new LogScan(options);
        foreach (var image in images)
        {
            scan.Look(image);
        }

        scan.Measure(images);
        scan.Link();
        return scan;
    }

    private void Look(in SegmentImage image)
    {
        var isWhole = image.Bytes.Length >= _options.SegmentBytes;
        var bytes = isWhole ? image.Bytes[.._options.SegmentBytes] : image.Bytes;
        var newestBatch = NewestBatch(image.Slot, bytes.Span, _options.LogId);
        NoteOwn(newestBatch.Epoch);
        if (!SegmentHeader.TryRead(bytes.Span, out var header))
        {
            Add(image.Slot, bytes, newestBatch.Epoch, newestBatch.Previous);
            return;
        }

        if (header.Version != LogFormat.Version)
        {
            Status = LogRecoveryStatus.UnsupportedFormat;
        }
        else if (header.LogId != _options.LogId || header.Slot != image.Slot)
        {
            ForeignCount++;
            var foreignEpoch = NewestBatch(header.Slot, bytes.Span, header.LogId).Epoch;
            HighestEpoch = Math.Max(HighestEpoch, Math.Max(header.Epoch, foreignEpoch));

            // A misdirected write may have replaced only the header.
            Add(image.Slot, bytes, newestBatch.Epoch, newestBatch.Previous);
        }
        else if (!IsPossible(header.SegmentBytes))
        {
            Status = LogRecoveryStatus.SegmentBytesMismatch;
        }
        else if (header.Epoch < newestBatch.Epoch)
        {
            // The write of the header was lost, so the slot still has that of its previous segment.
            Add(image.Slot, bytes, newestBatch.Epoch, newestBatch.Previous);
        }
        else
        {
            NoteOwn(header.Epoch);
            Add(image.Slot, bytes, header.Epoch, header.Previous, header.SegmentBytes);
        }
    }

    private void NoteOwn(uint epoch)
    {
        NewestEpoch = Math.Max(NewestEpoch, epoch);
        HighestEpoch = Math.Max(HighestEpoch, epoch);
    }

    // Checks every block, because a batch that was cut earlier can be anywhere, and its epoch must not be reused. The
    // log id excludes payloads that look like a batch.
    private BatchHeader NewestBatch(int slot, ReadOnlySpan<byte> bytes, ulong logId)
    {
        var newest = default(BatchHeader);
        for (var at = LogFormat.BlockBytes; at < bytes.Length; at += LogFormat.BlockBytes)
        {
            var isBatch = BatchHeader.TryRead(bytes[at..], out var header);
            if (!isBatch || header.LogId != logId || header.Slot != slot)
            {
                continue;
            }

            if (header.Epoch > newest.Epoch)
            {
                newest = header;
            }

            if (logId == _options.LogId && header.Level > Level)
            {
                Level = header.Level;
            }
        }

        return newest;
    }

    private void Add(int slot, ReadOnlyMemory<byte> bytes, uint epoch, LogPosition previous, int? statedBytes = null)
    {
        if (epoch == 0)
        {
            return;
        }

        _byEpoch[epoch] = new FoundSegment
        {
            Slot = slot,
            Bytes = bytes,
            Epoch = epoch,
            Previous = previous,
            StatedBytes = statedBytes,
            Limit = bytes.Length,
        };
    }

    private bool IsPossible(int segmentBytes) => _options.SegmentBytesFor(segmentBytes) == segmentBytes;

    // A file may be longer than its header states, because it has grown since. If a header is lost, the log may have
    // grown just before that segment. Only its batches prove that: a crash may have left the other files short.
    private void Measure(IReadOnlyList<SegmentImage> images)
    {
        var statedBytes = _byEpoch.Values.Max(static found => found.StatedBytes) ?? SegmentBytesWithoutHeaders(images);
        SegmentBytes = statedBytes;
        foreach (var found in _byEpoch.Values)
        {
            var segmentBytes = found.StatedBytes ?? Math.Max(statedBytes, _options.SegmentBytesFor(BatchesEnd(found)));
            found.IsWhole = found.Bytes.Length >= segmentBytes;
            SegmentBytes = Math.Max(SegmentBytes, segmentBytes);
        }
    }

    private int BatchesEnd(FoundSegment segment)
    {
        var end = 0;
        var bytes = segment.Bytes.Span;
        for (var at = LogFormat.BlockBytes; at < bytes.Length; at += LogFormat.BlockBytes)
        {
            var isBatch = BatchHeader.TryRead(bytes[at..], out var header) && header.LogId == _options.LogId;
            if (isBatch && header.Slot == segment.Slot && header.Epoch == segment.Epoch)
            {
                end = Math.Max(end, at + header.Bytes);
            }
        }

        return end;
    }

    private int SegmentBytesWithoutHeaders(IReadOnlyList<SegmentImage> images)
    {
        if (_byEpoch.Count == 0 || _options.GrowsWithLoad)
        {
            return _options.NewSegmentBytes;
        }

        var longest = images.Max(static image => image.Bytes.Length);
        return IsPossible(longest) ? longest : _options.SegmentBytes;
    }

    private void Link()
    {
        LinkFrom(HighestFound());
        while (Chain.Count > 0 && IsNeverSynced(Chain))
        {
            Chain.ForEach(segment => _byEpoch.Remove(segment.Epoch));
            Chain.Clear();
            LinkFrom(HighestFound());
        }

        foreach (var found in _byEpoch.Values)
        {
            if (found.Epoch < Chain[0].Epoch)
            {
                Detached.Add(found);
            }
        }

        Detached.Sort((left, right) => left.Epoch.CompareTo(right.Epoch));
    }

    private void LinkFrom(uint epoch)
    {
        var isLinked = _byEpoch.TryGetValue(epoch, out var segment);
        while (isLinked)
        {
            Chain.Insert(0, segment!);
            var previous = segment!.Previous;
            isLinked = previous.Epoch < segment.Epoch && _byEpoch.TryGetValue(previous.Epoch, out segment);
            if (isLinked)
            {
                segment!.Limit = Math.Clamp(previous.Offset, 0, segment.Bytes.Length);
            }
        }
    }

    // Detects a chain whose predecessor is missing because it was never synced: several segments waited for one sync,
    // and only the later ones survived a crash. If no batch of the chain records the predecessor as synced, the whole
    // chain is a torn tail.
    private bool IsNeverSynced(List<FoundSegment> segments)
    {
        var missing = segments[0].Previous.Epoch;
        if (missing == 0 || _byEpoch.ContainsKey(missing) || _byEpoch.Count == segments.Count)
        {
            return false;
        }

        foreach (var segment in segments)
        {
            if (HighestStated(segment).Epoch >= missing)
            {
                return false;
            }
        }

        return true;
    }

    private LogPosition HighestStated(FoundSegment segment)
    {
        var highest = default(LogPosition);
        var bytes = segment.Bytes.Span;
        for (var at = LogFormat.BlockBytes; at < bytes.Length; at += LogFormat.BlockBytes)
        {
            var isBatch = BatchHeader.TryRead(bytes[at..], out var header) && header.LogId == _options.LogId;
            if (isBatch && header.Epoch == segment.Epoch && header.Synced > highest)
            {
                highest = header.Synced;
            }
        }

        return highest;
    }

    private uint HighestFound()
    {
        var highest = 0u;
        foreach (var epoch in _byEpoch.Keys)
        {
            highest = Math.Max(highest, epoch);
        }

        return highest;
    }
}
