using System.Buffers.Binary;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Log;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.RaftLog;

namespace TimeMachine.Storage.Repair;

/// <summary>All that is left of a node's log. It changes none of the log's files.</summary>
/// <remarks>The log may be larger than the memory, so its slots are mapped, as when a node starts. A slot that differs
/// from its file is mapped from a temporary copy.</remarks>
internal sealed class ReadableLog : IDisposable
{
    private const int CrcBytes = sizeof(uint);

    /// <summary>A starting node deletes a file with this suffix, so a killed repair leaves no copy for long.</summary>
    private const string CopyName = "repair.new";

    private readonly SegmentImages _images = new();
    private readonly IFileSystem _files;
    private readonly string _copy;

    public ReadableLog(IFileSystem files, string directory)
    {
        _files = files;
        _copy = Path.Combine(directory, CopyName);
        foreach (var path in files.Files(directory))
        {
            if (LogDirectory.SlotOf(path) is { } slot)
            {
                using var file = files.Open(path, FileOpening.Read);
                _images.Add(slot, file);
                if (Images[^1].BadSectors.Count > 0)
                {
                    MoveToCopy(slot, corrections: []);
                }
            }
        }
    }

    public IReadOnlyList<SegmentImage> Images => _images.All;

    /// <summary>Whether an image has zeros for unreadable sectors, or corrected bits.</summary>
    public bool DiffersFromDisk { get; private set; }

    /// <summary>Returns the log id in the header of the newest segment; null if no header is intact.</summary>
    public uint? FindId() => Images
        .Select(static image => SegmentHeader.TryRead(image.Bytes.Span, out var header) ? header : default)
        .Where(static header => header.Epoch > 0)
        .OrderBy(static header => header.Epoch)
        .Select(static header => (uint?)header.LogId)
        .LastOrDefault();

    /// <summary>Corrects each record that has a single flipped bit in its header or in its payload.</summary>
    public void CorrectFlippedBits(LogOptions options)
    {
        var walk = new RecordWalk();
        var corrections = new List<Correction>();
        foreach (var stretch in RecoveryPlan.Of(options, LogScan.Of(options, Images)).Stretches)
        {
            walk.Walk(stretch);
            foreach (var record in walk.Records.Where(static record => !record.IsPayloadGood))
            {
                corrections.AddRange(FindCorrections(stretch.Segment, record));
            }
        }

        foreach (var ofSlot in corrections.GroupBy(static correction => correction.Slot))
        {
            MoveToCopy(ofSlot.Key, ofSlot);
        }
    }

    /// <summary>Returns whether a truncation or an unreadable sector may hide batches after the recovered ones.
    /// </summary>
    public bool MayHideEnd(LogRecoveryResult recovered, LogOptions options)
    {
        var nextBlockEnd = recovered.TailOffset + LogFormat.BlockBytes;

        // A batch that was cut may reach into any sector, also of a later segment.
        var isHidden = recovered.IsTailCut
            ? Images.Any(image => Lacks(image, 0, options.SegmentBytes))
            : Images.Any(image => image.Slot == recovered.TailSlot
                && Lacks(image, recovered.TailOffset, Math.Min(nextBlockEnd, options.SegmentBytes)));
        return isHidden && !IsClosed(options);
    }

    public void Dispose() => _images.Dispose();

    private static List<Correction> FindCorrections(FoundSegment segment, in FoundRecord record)
    {
        var offset = record.Offset;
        var length = LogFormat.RecordHeaderBytes + (record.IsHeaderGood ? record.Header.PayloadLength : 0);
        var found = segment.Bytes.Span[offset..];
        var bytes = found[..Math.Min(length, found.Length)].ToArray();
        var corrections = new List<Correction>();
        var isCorrected = TryCorrect(bytes, record, segment.Epoch);
        for (var at = 0; isCorrected && at < bytes.Length; at++)
        {
            if (bytes[at] != found[at])
            {
                corrections.Add(new Correction(segment.Slot, offset + at, bytes[at]));
            }
        }

        return corrections;
    }

    private static bool TryCorrect(Span<byte> bytes, in FoundRecord record, uint epoch)
    {
        if (bytes.Length < LogFormat.RecordHeaderBytes)
        {
            return false;
        }

        if (record.IsHeaderGood)
        {
            // The header's own checksum covers that of the payload, so the bit must be in the payload.
            var payload = bytes.Slice(LogFormat.RecordHeaderBytes, record.Header.PayloadLength);
            return FlippedBit.TryCorrect(payload, record.Header.PayloadCrc, epoch);
        }

        var header = bytes[CrcBytes..LogFormat.RecordHeaderBytes];
        if (!FlippedBit.TryCorrect(header, BinaryPrimitives.ReadUInt32LittleEndian(bytes), epoch))
        {
            return false;
        }

        BinaryPrimitives.WriteUInt32LittleEndian(bytes, Crc32C.Of(header, epoch));
        return true;
    }

    private static bool Lacks(SegmentImage image, int from, int to) =>
        image.Bytes.Length < to || image.BadSectors.Any(bad => bad.Offset < to && from < bad.Offset + bad.Length);

    private static bool IsRollCall(LogStretch stretch)
    {
        var walk = new RecordWalk();
        walk.Walk(stretch);
        return walk.IsIntact && walk.Records.Count > 0 && walk.Records.TrueForAll(record =>
        {
            var header = record.Header;
            var payload = stretch.Segment.Bytes.Span[(record.Offset + LogFormat.RecordHeaderBytes)..];
            return header.Kind == LogRecordKind.HardState
                && RollCall.TryReadEnd(payload[..header.PayloadLength], out _);
        });
    }

    /// <summary>Only a planned stop writes one roll call after another, and nothing follows it in that segment.
    /// </summary>
    private bool IsClosed(LogOptions options) =>
        RecoveryPlan.Of(options, LogScan.Of(options, Images)).Stretches is [.., var previous, var last]
        && IsRollCall(previous)
        && IsRollCall(last);

    /// <summary>The mapping keeps the copy's content after its name is deleted.</summary>
    private void MoveToCopy(int slot, IEnumerable<Correction> corrections)
    {
        try
        {
            using var copy = _files.Open(_copy, FileOpening.Create);
            copy.Write(0, Images.First(image => image.Slot == slot).Bytes.Span);
            foreach (var correction in corrections)
            {
                copy.Write(correction.Offset, [correction.Value]);
            }

            // The system can drop only pages that are on the disk.
            copy.Sync();
            _images.Replace(slot, copy);
            DiffersFromDisk = true;
        }
        finally
        {
            _files.DeleteFile(_copy);
        }
    }

    private readonly record struct Correction(int Slot, int Offset, byte Value);
}
