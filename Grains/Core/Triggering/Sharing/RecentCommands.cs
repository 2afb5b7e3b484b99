namespace TimeMachine.Core.Triggering;

/// <summary>Counts the commands that were proposed recently, and are not committed yet.</summary>
/// <remarks>Older ones do not count, or a vnode without a majority would hold up the work of all others.</remarks>
internal sealed class RecentCommands(int countedMs = RecentCommands.CountedMs)
{
    public const int CountedMs = 20;

    /// <summary>Has one item for each millisecond with a proposal, oldest first.</summary>
    private readonly List<(MonoMs At, int Count)> _proposed = [];
    private int _count;

    public int CountAt(MonoMs now)
    {
        while (_proposed is [var oldest, ..] && now - oldest.At >= countedMs)
        {
            _count -= oldest.Count;
            _proposed.RemoveAt(0);
        }

        return _count;
    }

    public void Add(int count, MonoMs now)
    {
        _count = CountAt(now) + count;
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
                (_proposed[i], _count) = ((proposedAt, _proposed[i].Count - 1), _count - 1);
                return;
            }
        }
    }
}
