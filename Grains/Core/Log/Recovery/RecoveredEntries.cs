using System.Collections;

namespace TimeMachine.Core.Log;

/// <summary>A group's entries, each made when it is read. A log may have millions of small ones.</summary>
internal sealed class RecoveredEntries(int count, Func<int, LogEntry> entryAt) : IReadOnlyList<LogEntry>
{
    public int Count => count;

    public LogEntry this[int index] => entryAt(index);

    public IEnumerator<LogEntry> GetEnumerator()
    {
        for (var index = 0; index < count; index++)
        {
            yield return this[index];
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();
}
