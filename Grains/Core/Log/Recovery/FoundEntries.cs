using System.Runtime.InteropServices;

namespace TimeMachine.Core.Log;

/// <summary>The entries that recovery has found for one replica, by index. Some may be missing.</summary>
internal sealed class FoundEntries
{
    /// <summary>A longer run of missing entries is taken for a lost snapshot, which replaced the earlier ones.
    /// </summary>
    public const int HoleMax = 1 << 20;

    private readonly List<FoundEntry> _appended = [];
    private readonly Dictionary<long, FoundEntry> _rewritten = [];
    private readonly Dictionary<uint, FoundSegment> _segments = [];
    private LogIndex _firstAppended;

    /// <summary>The last index of the log, even if that entry is missing.</summary>
    public LogIndex Last { get; private set; }

    /// <summary>Returns an entry; the default if it is missing. Of two copies, the later one in the log wins.</summary>
    public FoundEntry this[LogIndex index]
    {
        get
        {
            var rewritten = _rewritten.GetValueOrDefault(index.Value);
            var at = index - _firstAppended;
            var appended = at >= 0 && at < _appended.Count ? _appended[(int)at] : default;
            return rewritten.Order > appended.Order ? rewritten : appended;
        }
    }

    public void Clear()
    {
        _appended.Clear();
        _rewritten.Clear();
        Last = default;
    }

    /// <summary>Adds a new entry, which replaces all entries from its index on (Raft paper 5.3).</summary>
    /// <returns>False if entries are missing between the previous one and this one.</returns>
    public bool Append(LogIndex index, in FoundEntry entry, FoundSegment segment)
    {
        _segments[segment.Epoch] = segment;
        EndAt(index - 1);
        var missingCount = _appended.Count == 0 ? 0 : index - _firstAppended - _appended.Count;
        if (_appended.Count == 0 || missingCount > HoleMax)
        {
            _appended.Clear();
            _firstAppended = index;
        }
        else
        {
            _appended.AddRange(new FoundEntry[missingCount]);
        }

        _appended.Add(entry);
        Last = index;
        return missingCount == 0;
    }

    /// <summary>Adds a copy that recycling has written. It replaces no later entry.</summary>
    public void Rewrite(LogIndex index, in FoundEntry entry, FoundSegment segment)
    {
        _segments[segment.Epoch] = segment;
        _rewritten[index.Value] = entry;
        Reach(index);
    }

    /// <summary>Records that the log ends at or after an index.</summary>
    public void Reach(LogIndex index)
    {
        if (Last < index)
        {
            Last = index;
        }
    }

    /// <summary>Records that the log ends exactly at an index.</summary>
    public void EndAt(LogIndex index)
    {
        CollectionsMarshal.SetCount(_appended, (int)Math.Clamp(index - _firstAppended + 1, 0, _appended.Count));
        Last = index;
    }

    /// <summary>Returns whether all entries after an index are intact.</summary>
    public bool AreIntactAfter(LogIndex after)
    {
        for (var index = after + 1; index <= Last; index += 1)
        {
            if (!this[index].IsGood)
            {
                return false;
            }
        }

        return true;
    }

    /// <summary>Lists the intact entries after an index, in ascending order.</summary>
    public List<LogIndex> ListIntact(LogIndex after)
    {
        var indexes = new List<LogIndex>();
        for (var at = 0; at < _appended.Count; at++)
        {
            indexes.Add(_firstAppended + at);
        }

        foreach (var index in _rewritten.Keys)
        {
            if (index < _firstAppended.Value || index >= _firstAppended.Value + _appended.Count)
            {
                indexes.Add(new LogIndex(index));
            }
        }

        indexes.RemoveAll(index => index <= after || index > Last || !this[index].IsGood);
        indexes.Sort(static (left, right) => left.Value.CompareTo(right.Value));
        return indexes;
    }

    /// <summary>Returns an intact entry. Its payload is a slice of the segment.</summary>
    public LogEntry Read(LogIndex index)
    {
        var found = this[index];
        Invariant.Require(found.IsGood);
        var record = _segments[found.Spot.Epoch].Bytes.Slice(found.Spot.Offset, found.Spot.Length);
        return new LogEntry(index, found.Term, found.Kind, record[LogFormat.RecordHeaderBytes..]);
    }
}
