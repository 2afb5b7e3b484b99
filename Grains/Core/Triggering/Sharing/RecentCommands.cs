namespace TimeMachine.Core.Triggering;

/// <summary>Counts the commands that were proposed recently, and are not committed yet.</summary>
/// <remarks>Older ones do not count, or a vnode without a majority would delay the work of all others.</remarks>
/// <param name="keptMs">The longest time for which a caller counts a command.</param>
internal sealed class RecentCommands(int keptMs = RecentCommands.CountedMsMax)
{
    public const int CountedMs = 20;

    /// <summary>Exceeds the commit time of a node that is short of CPU.</summary>
    public const int CountedMsMax = 200;

    /// <summary>Has one item for each millisecond with an open command, oldest first.</summary>
    private readonly List<(MonoMs At, int Count)> _proposed = [];

    public int CountAt(MonoMs now, int countedMs)
    {
        var count = 0;
        for (var i = _proposed.Count - 1; i >= 0 && now - _proposed[i].At < countedMs; i--)
        {
            count += _proposed[i].Count;
        }

        return count;
    }

    public void Add(int count, MonoMs now)
    {
        while (_proposed is [var oldest, ..] && now - oldest.At >= keptMs)
        {
            _proposed.RemoveAt(0);
        }

        if (_proposed is [.., var newest] && newest.At == now)
        {
            _proposed[^1] = (now, newest.Count + count);
        }
        else
        {
            _proposed.Add((now, count));
        }
    }

    /// <summary>Removes one command that was committed or lost.</summary>
    public void Remove(MonoMs proposedAt)
    {
        for (var i = 0; i < _proposed.Count; i++)
        {
            if (_proposed[i].At == proposedAt)
            {
                Invariant.Require(_proposed[i].Count > 0);
                _proposed[i] = (proposedAt, _proposed[i].Count - 1);
                if (_proposed[i].Count == 0)
                {
                    _proposed.RemoveAt(i);
                }

                return;
            }
        }
    }
}
