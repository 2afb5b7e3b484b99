using TimeMachine.Core.Encoding;
using TimeMachine.Core.Log;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Engine;

/// <content>Decides which entries from other nodes fit into the log.</content>
public sealed partial class MultiRaft
{
    /// <summary>Returns a message with as many of its entries as the log has room for.</summary>
    private RaftMessage Fit(RaftCore core, in RaftMessage message)
    {
        var isWhole = message.EntryCount == 0
            || (!_log.IsFull && TryTakeRoom(message.EntryCount, message.EntriesBytes.Length, _log.EmptyEntryRoomBytes));
        if (isWhole)
        {
            return message;
        }

        var reader = new ByteReader(message.EntriesBytes.Span);
        var (count, bytes) = (0, 0);
        while (!_log.IsFull && count < message.EntryCount)
        {
            if (!RaftMessageCodec.TryReadEntry(ref reader, out _, out var kind, out var payload))
            {
                return message;
            }

            if (!TryTakeRoom(1, payload.Length, KeptBytes(core, message.Index + count + 1, kind)))
            {
                break;
            }

            (count, bytes) = (count + 1, reader.Position);
        }

        return message with { EntryCount = count, EntriesBytes = message.EntriesBytes[..bytes] };
    }

    /// <summary>
    /// Returns the room that must remain after an entry. An entry that overwrites another is always accepted, because
    /// the old one could not be removed otherwise. A new leader's first entry may use reserved room: it commits the
    /// entries before it, and only then can a checkpoint make room.
    /// </summary>
    private long KeptBytes(RaftCore core, LogIndex index, EntryKind kind)
    {
        if (index <= core.Log.LastIndex)
        {
            return long.MinValue / 2;
        }

        return kind == EntryKind.Commands ? _log.EmptyEntryRoomBytes : 0;
    }

    /// <summary>Reserves room for entries that this turn will write, if <paramref name="keptBytes"/> remain.</summary>
    private bool TryTakeRoom(int entryCount, int payloadBytes, long keptBytes)
    {
        var bytes = (entryCount * (long)LogFormat.RecordHeaderBytes) + payloadBytes;
        if (_entryRoomBytes - bytes < keptBytes)
        {
            return false;
        }

        _entryRoomBytes -= bytes;
        return true;
    }
}
