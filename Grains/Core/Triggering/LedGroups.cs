namespace TimeMachine.Core.Triggering;

/// <summary>The groups that this node leads, with their timers. Groups with the same voters share a clock.</summary>
internal sealed class LedGroups(TriggerContext context)
{
    private readonly Dictionary<GroupId, LedGroup> _led = [];
    private readonly List<ClockView> _clocks = [];
    private readonly PriorityQueue<LedGroup, (long At, long Order)> _groupTimers = new();

    public IReadOnlyCollection<LedGroup> All => _led.Values;

    public MonoMs NextDeadline => _groupTimers.TryPeek(out _, out var due) ? new MonoMs(due.At) : MonoMs.Never;

    public LedGroup? Find(GroupId id) => _led.TryGetValue(id, out var group) ? group : null;

    public LedGroup Add(GroupId id, Term term, ReadOnlySpan<NodeId> voterNodes, UnixMs dueFloor)
    {
        var group = new LedGroup(id, term, ViewOf(voterNodes), dueFloor) { LedSince = context.Now };
        _led.Add(id, group);
        context.LedCount = _led.Count;
        return group;
    }

    public void Remove(LedGroup group)
    {
        group.IsOver = true;
        _led.Remove(group.Id);
        context.LedCount = _led.Count;
        DropView(group.Clock);
    }

    public void SetVoters(GroupId id, ReadOnlySpan<NodeId> voterNodes)
    {
        if (Find(id) is { } group && !voterNodes.SequenceEqual(group.Clock.Voters))
        {
            DropView(group.Clock);
            group.Clock = ViewOf(voterNodes);
        }
    }

    public void ReadClocks()
    {
        foreach (var view in _clocks)
        {
            view.IsValid = context.Clock.TryNow(view.Voters, context.Now, out var time);
            if (view.IsValid)
            {
                view.Now = time;
                view.ReadAt = context.Now;
            }
        }

        if (TryGetLatestTime(out var latest))
        {
            context.DueNow = latest;
        }
        else if (_clocks is [var first, ..])
        {
            context.DueNow = first.Now + (context.Now - first.ReadAt);
        }
    }

    /// <summary>Gets the time of the most advanced due clock.</summary>
    /// <returns>False if no group has a valid clock.</returns>
    public bool TryGetLatestTime(out UnixMs time)
    {
        time = default;
        foreach (var view in _clocks)
        {
            if (view.IsValid && view.Now > time)
            {
                time = view.Now;
            }
        }

        return time != default;
    }

    public void SetTimer(LedGroup group, MonoMs at)
    {
        group.TimerAt = at;
        _groupTimers.Enqueue(group, (at.Value, context.NextId()));
    }

    public void HastenTimer(LedGroup group, MonoMs at)
    {
        if (at < group.TimerAt)
        {
            SetTimer(group, at);
        }
    }

    public LedGroup? TakeExpired()
    {
        while (_groupTimers.TryPeek(out var group, out var due) && due.At <= context.Now.Value)
        {
            _groupTimers.Dequeue();
            if (!group.IsOver && group.TimerAt.Value == due.At)
            {
                return group;
            }
        }

        return null;
    }

    private ClockView ViewOf(ReadOnlySpan<NodeId> voterNodes)
    {
        foreach (var known in _clocks)
        {
            if (voterNodes.SequenceEqual(known.Voters))
            {
                known.GroupCount++;
                return known;
            }
        }

        var view = new ClockView(voterNodes.ToArray()) { GroupCount = 1 };
        view.IsValid = context.Clock.TryNow(view.Voters, context.Now, out var time);
        view.Now = view.IsValid ? time : context.Clock.Own(context.Now);
        view.ReadAt = context.Now;
        _clocks.Add(view);
        return view;
    }

    private void DropView(ClockView view)
    {
        view.GroupCount--;
        if (view.GroupCount == 0)
        {
            _clocks.Remove(view);
        }
    }
}
