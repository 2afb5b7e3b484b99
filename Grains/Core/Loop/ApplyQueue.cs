using TimeMachine.Core.Engine;

namespace TimeMachine.Core.Loop;

/// <summary>Committed entries that wait to be applied: one range for each group, and the groups take turns.</summary>
/// <remarks>Raft reports each committed entry once. An entry that is dropped here is never applied.</remarks>
internal sealed class ApplyQueue
{
    private readonly Dictionary<GroupId, ApplyRange> _ranges = [];
    private readonly Queue<GroupId> _order = new();
    private readonly HashSet<GroupId> _paused = [];

    /// <summary>Whether no range can be taken. Those of paused groups cannot.</summary>
    public bool IsEmpty => _ranges.Count == _paused.Count;

    /// <summary>Extends the range of a replica. A range of the group's previous replica is dropped.</summary>
    public void Add(in ApplyRange range)
    {
        var isWaiting = _ranges.TryGetValue(range.Group, out var waiting);
        var continues = isWaiting && waiting.Replica == range.Replica;
        _ranges[range.Group] = continues ? range with { First = waiting.First } : range;
        if (!isWaiting)
        {
            _order.Enqueue(range.Group);
        }
    }

    /// <summary>Removes and returns the range of the next group. The queue must not be empty.</summary>
    public ApplyRange Take()
    {
        while (true)
        {
            var group = _order.Dequeue();
            if (!_paused.Contains(group) && _ranges.Remove(group, out var range))
            {
                return range;
            }
        }
    }

    /// <summary>Keeps a group's range, and those that follow, until <see cref="Resume"/>.</summary>
    public void Pause(GroupId group)
    {
        Invariant.Require(_ranges.ContainsKey(group));
        _paused.Add(group);
    }

    public void Resume(GroupId group)
    {
        if (_paused.Remove(group) && !_order.Contains(group))
        {
            _order.Enqueue(group);
        }
    }

    /// <summary>Drops a group's entries up to the index of an installed snapshot. Later entries stay.</summary>
    public void SkipThrough(GroupId group, LogIndex index)
    {
        Resume(group);
        if (_ranges.Remove(group, out var range) && range.Last > index)
        {
            _ranges.Add(group, range with { First = index + 1 });
        }
    }

    public void Remove(GroupId group)
    {
        _paused.Remove(group);
        _ranges.Remove(group);
    }
}
