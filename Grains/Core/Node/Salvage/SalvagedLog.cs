using System.Linq;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Log;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node.Salvage;

/// <summary>The readable entries of a group's log.</summary>
/// <param name="Entries">The entries in ascending order. Any of them may be missing.</param>
/// <param name="BaseIndex">An index that the store is known to have reached; 0 if there is none.</param>
/// <param name="LastIndex">The index at which the log ended; null if its end may be lost.</param>
internal sealed record SalvagedLog(IReadOnlyList<LogEntry> Entries, LogIndex BaseIndex, LogIndex? LastIndex)
{
    /// <summary>The last entry that is known to be committed; null if all are, as for a group's only voter.</summary>
    public LogIndex? Commit { get; init; }

    /// <summary>The highest index that the log is known to have reached.</summary>
    public LogIndex End => new(Math.Max(
        Math.Max(BaseIndex.Value, LastIndex?.Value ?? 0), Entries is [.., var last] ? last.Index.Value : 0));

    /// <summary>Decodes the commands of a vnode's entry. Entries of other kinds or of format 1 have none.</summary>
    public static IReadOnlyList<JobCommand> CommandsOf(LogEntry entry)
    {
        var isBatch = (EntryKind)entry.Kind == EntryKind.Commands && entry.Payload.Span is not [OldEntry.Mark, ..];
        return isBatch && CommandBatch.TryDecode(entry.Payload, out var commands) == ErrorCode.None ? commands : [];
    }

    /// <summary>Returns the committed entries after an index.</summary>
    public IEnumerable<LogEntry> After(LogIndex index) =>
        Entries.Where(entry => entry.Index > index && entry.Index <= (Commit ?? entry.Index));

    /// <summary>Applies all entries that a state machine has not applied. None of them may be lost.</summary>
    public void Replay(IStateMachine machine)
    {
        foreach (var entry in After(machine.Applied))
        {
            machine.Apply(entry.Index, entry.Term, (EntryKind)entry.Kind, entry.Payload, new ApplyOutput());
        }
    }

    /// <summary>Returns the last index after <paramref name="applied"/> whose entry is or may be lost; null if the log
    /// has all later entries.</summary>
    public LogIndex? FindLastLost(LogIndex applied)
    {
        var end = End > applied ? End : applied;
        if (LastIndex is null || LastIndex < applied)
        {
            return end + 1;
        }

        for (var at = Entries.Count - 1; at >= 0 && end > applied && Entries[at].Index == end; at--)
        {
            end = new LogIndex(end.Value - 1);
        }

        return end > applied ? end : null;
    }
}
