using System.Buffers.Binary;

namespace TimeMachine.Core.Log;

/// <summary>Decides when the log repeats each group's hard state, together with the end of the group's log.</summary>
/// <remarks>A damaged sector may have held records of any group. Without a later record, a quiet group could not prove
/// that none of them was its own, so one sector would cost all quiet groups. No idle marker follows a roll call that
/// is alone in its batch. If it is damaged, recovery cuts it like a torn write, and nothing is lost.</remarks>
internal sealed class RollCall
{
    public const int PayloadBytes = 24;

    /// <summary>The delay grows with the number of groups, so roll calls write less than 1 KiB a second.</summary>
    private const int DelayMsPerGroup = 250;

    /// <summary>The size of a page of the disk. One damaged page should not reach all of the final roll calls.
    /// </summary>
    private const int PageBytes = 4_096;

    private MonoMs _dueAt = MonoMs.Never;

    /// <summary>The number of batches at the end of the log that have only a roll call, and the size of one.</summary>
    private int _finalCount;
    private int _finalBytes;

    /// <summary>Whether the log ends with roll calls of which the first and the last are a page apart.</summary>
    public bool IsSpread => (_finalCount - 2) * _finalBytes >= PageBytes;

    public static void Write(GroupLog log, Span<byte> payload)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(payload, log.Vote.Value);
        BinaryPrimitives.WriteInt64LittleEndian(payload[8..], log.Entries.Last.Value);
        BinaryPrimitives.WriteInt64LittleEndian(payload[16..], log.TermAt(log.Entries.Last).Value);
    }

    /// <summary>Reads the last entry from the payload of a hard state. Returns false if it is no roll call.</summary>
    public static bool TryReadEnd(ReadOnlySpan<byte> payload, out (LogIndex Index, Term Term) end)
    {
        end = default;
        if (payload.Length < PayloadBytes)
        {
            return false;
        }

        end.Index = new LogIndex(BinaryPrimitives.ReadInt64LittleEndian(payload[8..]));
        end.Term = new Term(BinaryPrimitives.ReadInt64LittleEndian(payload[16..]));
        return true;
    }

    /// <summary>Asks for a roll call after a batch that is not one itself.</summary>
    public void Request(MonoMs now, int groupCount)
    {
        _dueAt = MonoMs.Min(_dueAt, now + (groupCount * DelayMsPerGroup));
        _finalCount = 0;
    }

    /// <summary>Counts a batch that has only a roll call.</summary>
    public void OnSealed(int batchBytes)
    {
        _finalCount++;
        _finalBytes = batchBytes;
    }

    /// <summary>Returns whether the requested roll call is due, and ends the request if it is.</summary>
    public bool TryTake(MonoMs now)
    {
        if (now < _dueAt)
        {
            return false;
        }

        _dueAt = MonoMs.Never;
        return true;
    }
}
