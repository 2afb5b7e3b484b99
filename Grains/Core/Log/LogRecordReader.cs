namespace TimeMachine.Core.Log;

/// <summary>Verifies an entry's record that was read from disk, so that corrupt bytes are never served.</summary>
public static class LogRecordReader
{
    /// <summary>Parses the bytes that were read at a location. The entry's payload is a slice of them.</summary>
    /// <returns>False if the slot has been reused, or the bytes are corrupt or too few.</returns>
    public static bool TryRead(ReadOnlyMemory<byte> bytes, in LogLocation location, out LogEntry entry)
    {
        entry = default;
        if (!RecordHeader.TryRead(bytes.Span, location.Epoch, out var header) || !header.IsPayloadGood(bytes.Span))
        {
            return false;
        }

        var isTheOne = header.Kind == LogRecordKind.Entry
            && header.Group == location.Group
            && header.Index == location.Index;
        if (!isTheOne || LogFormat.RecordHeaderBytes + header.PayloadLength != location.Length)
        {
            return false;
        }

        var payload = bytes.Slice(LogFormat.RecordHeaderBytes, header.PayloadLength);
        entry = new LogEntry(header.Index, header.Term, header.EntryKind, payload);
        return true;
    }
}
