using System.Buffers.Binary;
using System.Runtime.InteropServices;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Log;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.RaftLog;

namespace TimeMachine.Storage.Repair;

/// <summary>A copy in memory of all that is left of a node's log. It changes no file.</summary>
internal sealed class ReadableLog : IDisposable
{
    private const int CrcBytes = sizeof(uint);
    private readonly SegmentImages _images = new();

    public ReadableLog(IFileSystem files, string directory)
    {
        foreach (var path in files.Files(directory))
        {
            if (LogDirectory.SlotOf(path) is { } slot)
            {
                using var file = files.Open(path, FileOpening.Read);
                _images.AddReadable(slot, file);
                DiffersFromDisk |= Images[^1].BadSectors.Count > 0;
            }
        }
    }

    public IReadOnlyList<SegmentImage> Images => _images.All;

    /// <summary>Whether the copy has zeros for unreadable sectors, or corrected bits.</summary>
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
        foreach (var stretch in RecoveryPlan.Of(options, LogScan.Of(options, Images)).Stretches)
        {
            walk.Walk(stretch);
            foreach (var record in walk.Records.Where(static record => !record.IsPayloadGood))
            {
                var bytes = MemoryMarshal.AsMemory(stretch.Segment.Bytes).Span[record.Offset..];
                DiffersFromDisk |= TryCorrect(bytes, record, stretch.Segment.Epoch);
            }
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
}
