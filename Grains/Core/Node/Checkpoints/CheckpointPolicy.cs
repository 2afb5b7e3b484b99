namespace TimeMachine.Core.Node;

/// <summary>
/// Decides which replica of the node is checkpointed next. If all replicas together use too much memory, it is the one
/// that uses the most. Otherwise it is the due one with the most entries since its checkpoint. Only a few checkpoints
/// run at a time, so that merges do not slow down applying.
/// </summary>
/// <remarks>Under load, all replicas of all nodes reach their age limit in the same second, and their merges would
/// delay requests and jobs. So the node begins earlier, with one replica at a time and pauses in between.
/// A <see cref="Hanging"/> replica is left out: the others share the rest of the budget.</remarks>
public sealed class CheckpointPolicy(CheckpointOptions options)
{
    /// <summary>A checkpoint may begin early, at the age limit divided by this number.</summary>
    private const int EarlyPart = 4;

    /// <summary>The groups that may need a checkpoint. A search never visits the others.</summary>
    private readonly List<Progress> _changed = [];

    private readonly Dictionary<GroupId, Progress> _byGroup = [];

    /// <summary>The group whose checkpoint begins as soon as its rows are fetched.</summary>
    private Progress? _chosen;

    private MonoMs _pauseEnd;
    private int _running;
    private long _freshBytes;
    private long _endingBytes;
    private long _unwrittenBytes;
    private long _lentBytes;
    private int _failedCount;

    /// <summary>The memory of all rows that are not on disk yet.</summary>
    public long Bytes => _freshBytes + _endingBytes + _unwrittenBytes;

    /// <summary>The part of the budget that the rows can do without.</summary>
    public long LendableBytes => options.FreshBytesMax / 6 * 5;

    /// <summary>The group whose store hangs. It begins no checkpoint, and no other group waits for it.</summary>
    public GroupId? Hanging { get; set; }

    /// <summary>Whether new jobs must wait for a running checkpoint. The rest of the budget is for deliveries and
    /// cancels.</summary>
    public bool IsShort => IsBusy && _failedCount == 0 && WorkingBytes >= WorkingBytesMax / 4 * 3;

    /// <summary>Whether rows fill the memory budget, so that applying must wait for a running checkpoint.</summary>
    public bool IsFull => IsBusy && IsOverBudget;

    /// <summary>Whether rows have filled the memory budget and some replica's last checkpoint failed. The node must
    /// refuse new work until a checkpoint succeeds.</summary>
    public bool IsStuck => _failedCount > 0 && IsOverBudget;

    /// <summary>Whether no checkpoint runs or waits to be repeated.</summary>
    public bool MayRest => _running == 0 && _failedCount == 0 && _chosen is null;

    /// <summary>When a checkpoint last ended.</summary>
    public MonoMs LastEndedAt { get; private set; }

    /// <summary>Whether the log is short of space. Checkpoints are then due sooner, since only they free it.</summary>
    public bool IsLogShort { get; set; }

    /// <summary>Whether an input since the last <see cref="Take"/> may have made a checkpoint due.</summary>
    public bool HasNews { get; private set; }

    /// <summary>The longest interval between early checkpoints that gives each replica its turn before its age limit.
    /// A shorter one would rewrite the newest segments more often.</summary>
    private long TurnMs => (options.AgeMsMax - (options.AgeMsMax / EarlyPart)) / _byGroup.Count;

    private long BytesMax => options.FreshBytesMax - _lentBytes;

    private Progress? Hung => Hanging is { } group ? _byGroup.GetValueOrDefault(group) : null;

    private long WorkingBytes => Bytes - (Hung?.Bytes ?? 0);

    /// <summary>A replica may take the whole budget before it is found to hang. The others still get a quarter.
    /// </summary>
    private long WorkingBytesMax => Math.Max(BytesMax - (Hung?.Bytes ?? 0), BytesMax / 4);

    private int WorkingCount => _running - (Hung is { IsRunning: true } ? 1 : 0);

    private bool IsHalfFull => _freshBytes - (Hung?.FreshBytes ?? 0) >= WorkingBytesMax / 2;

    private bool IsBusy => WorkingCount > 0 || (_chosen is not null && _chosen != Hung);

    private bool IsOverBudget => WorkingBytes >= WorkingBytesMax;

    /// <summary>Returns whether one group's rows take half of the budget.</summary>
    public bool UsesHalf(GroupId group) => _byGroup.GetValueOrDefault(group)?.Bytes >= BytesMax / 2;

    /// <summary>Lowers the budget by a size, but by at most <see cref="LendableBytes"/>. It replaces the last one.
    /// </summary>
    public void Lend(long bytes) => _lentBytes = Math.Clamp(bytes, 0, LendableBytes);

    /// <summary>Returns whether a group must apply nothing more, because its store hangs.</summary>
    public bool IsBlocked(GroupId group) => group == Hanging && UsesHalf(group);

    /// <summary>Starts tracking a group whose last checkpoint is at <paramref name="checkpoint"/>.</summary>
    public void Add(GroupId group, LogIndex checkpoint) => _byGroup[group] = new Progress(group, checkpoint);

    /// <summary>Stops tracking a group. Does nothing if the group is unknown.</summary>
    public void Remove(GroupId group)
    {
        if (_byGroup.Remove(group, out var progress))
        {
            SetFresh(progress, 0);
            SetEnding(progress, 0);
            SetFailed(progress, false);
            if (_chosen == progress)
            {
                _chosen = null;
            }

            _running -= progress.IsRunning ? 1 : 0;
            _changed.Remove(progress);
        }
    }

    /// <summary>Records a group's last applied index and the memory of its rows that no checkpoint covers.</summary>
    public void OnApplied(GroupId group, LogIndex applied, long freshBytes, MonoMs now)
    {
        var progress = NoteChange(group);
        SetFresh(progress, freshBytes);
        progress.DirtySince ??= applied > progress.Checkpoint ? now : null;
        progress.Applied = applied;
        HasNews |= IsHalfFull || IsDue(progress, now);
    }

    /// <summary>Makes a checkpoint due until one includes the given entry, regardless of the thresholds.</summary>
    public void Hasten(GroupId group, LogIndex applied) => (NoteChange(group).Wanted, HasNews) = (applied, true);

    /// <summary>Records how many bytes of rows a checkpoint includes, and how many are newer. Entries may have
    /// been applied since <see cref="Take"/>, and a repeated checkpoint includes no new rows.</summary>
    public void OnBegun(GroupId group, long takenBytes, long freshBytes)
    {
        SetEnding(Find(group), takenBytes);
        SetFresh(Find(group), freshBytes);
    }

    /// <summary>Records the end of a checkpoint. It counts as failed if the index has not advanced.</summary>
    public void OnEnded(GroupId group, LogIndex checkpoint, MonoMs now)
    {
        var progress = _byGroup.GetValueOrDefault(group);
        if (progress is null || !progress.IsRunning)
        {
            return;
        }

        progress.IsRunning = false;
        _running--;
        LastEndedAt = now;
        HasNews = true;
        var isDone = checkpoint > progress.Checkpoint;
        SetFailed(progress, !isDone);
        SetEnding(progress, 0);
        progress.NotBefore = isDone ? now : now + options.RetryMs;
        if (isDone)
        {
            progress.Checkpoint = checkpoint;
        }

        progress.DirtySince = progress.Applied > progress.Checkpoint ? now : null;
        if (progress is { DirtySince: null, FreshBytes: 0 } && progress.Wanted <= progress.Checkpoint)
        {
            progress.HasChanged = false;
            _changed.Remove(progress);
        }
    }

    /// <summary>Blocks checkpoints during a snapshot installation; see <see cref="NodeCore.BeginInstall"/>.</summary>
    public void Reserve(GroupId group, ulong snapshotId) => Find(group).ReservedFor = snapshotId;

    /// <summary>Ends the reservation for a snapshot. A reservation for a newer snapshot stays.</summary>
    public void Release(GroupId group, ulong snapshotId)
    {
        var progress = _byGroup.GetValueOrDefault(group);
        if (progress is not null && progress.ReservedFor == snapshotId)
        {
            progress.ReservedFor = null;
        }
    }

    /// <summary>Lists the groups to checkpoint now. Each counts as running until <see cref="OnEnded"/>.</summary>
    /// <remarks>If <paramref name="isReady"/> returns false for a group, the next call asks again.</remarks>
    public void Take(MonoMs now, List<GroupId> into, Predicate<GroupId>? isReady = null)
    {
        HasNews = false;
        if (_chosen is not { ReservedFor: null } || _chosen == Hung)
        {
            _chosen = null;
        }

        while (WorkingCount < options.AtOnceMax && (_chosen ?? FindDue(now) ?? TakeEarly(now)) is { } due)
        {
            if (isReady?.Invoke(due.Group) == false)
            {
                _chosen = due;
                HasNews = true;
                return;
            }

            _chosen = null;
            due.IsRunning = true;
            _running++;
            SetEnding(due, due.FreshBytes);
            SetFresh(due, 0);
            into.Add(due.Group);
        }
    }

    private Progress? FindDue(MonoMs now)
    {
        var isHalfFull = IsHalfFull;
        Progress? first = null;
        foreach (var progress in _changed)
        {
            if (IsFree(progress, now) && (isHalfFull ? progress.MayFreeMemory : IsDue(progress, now))
                && (first is null || Weight(progress, isHalfFull) > Weight(first, isHalfFull)))
            {
                first = progress;
            }
        }

        return first;
    }

    /// <summary>Returns the replica that has waited longest, if the pause is over and it may begin early. The next
    /// pause then begins.</summary>
    private Progress? TakeEarly(MonoMs now)
    {
        if (WorkingCount > 0 || now < _pauseEnd)
        {
            return null;
        }

        Progress? first = null;
        var earlyMs = options.AgeMsMax / EarlyPart;
        foreach (var progress in _changed)
        {
            if (IsFree(progress, now) && progress.DirtySince is { } since && now - since >= earlyMs
                && (first is null || since < first.DirtySince))
            {
                first = progress;
            }
        }

        if (first is not null)
        {
            // The node does not search in every turn, and these delays must not add up.
            _pauseEnd = (now - _pauseEnd < TurnMs ? _pauseEnd : now) + TurnMs;
        }

        return first;
    }

    private static long Weight(Progress progress, bool isHalfFull) =>
        isHalfFull ? progress.FreshBytes : progress.Behind;

    private bool IsFree(Progress progress, MonoMs now) =>
        progress is { IsRunning: false, ReservedFor: null } && now >= progress.NotBefore && progress.Group != Hanging;

    private bool IsDue(Progress progress, MonoMs now) =>
        progress.Behind >= options.EntriesMax
        || progress.FreshBytes >= options.ReplicaFreshBytesMax
        || progress.Checkpoint < progress.Wanted
        || progress is { UnwrittenBytes: > 0, Behind: > 0 }
        || (progress.DirtySince is { } since && now - since >= (IsLogShort ? options.RetryMs : options.AgeMsMax));

    private void SetFresh(Progress progress, long bytes)
    {
        _freshBytes += bytes - progress.FreshBytes;
        progress.FreshBytes = bytes;
    }

    private void SetEnding(Progress progress, long bytes)
    {
        _endingBytes += bytes - progress.EndingBytes;
        progress.EndingBytes = bytes;
    }

    private void SetFailed(Progress progress, bool hasFailed)
    {
        _failedCount += (hasFailed ? 1 : 0) - (progress.HasFailed ? 1 : 0);
        progress.HasFailed = hasFailed;
        var change = hasFailed ? progress.EndingBytes : -progress.UnwrittenBytes;
        progress.UnwrittenBytes += change;
        _unwrittenBytes += change;
    }

    private Progress NoteChange(GroupId group)
    {
        var progress = Find(group);
        if (!progress.HasChanged)
        {
            progress.HasChanged = true;
            _changed.Add(progress);
        }

        return progress;
    }

    private Progress Find(GroupId group)
    {
        var progress = _byGroup.GetValueOrDefault(group);
        Invariant.Require(progress is not null);
        return progress;
    }

    private sealed class Progress(GroupId group, LogIndex checkpoint)
    {
        public GroupId Group { get; } = group;

        public LogIndex Checkpoint { get; set; } = checkpoint;

        public LogIndex Applied { get; set; } = checkpoint;

        public LogIndex Wanted { get; set; }

        public MonoMs? DirtySince { get; set; }

        public MonoMs NotBefore { get; set; }

        public bool HasChanged { get; set; }

        public bool IsRunning { get; set; }

        public bool HasFailed { get; set; }

        public ulong? ReservedFor { get; set; }

        public long FreshBytes { get; set; }

        public long EndingBytes { get; set; }

        /// <summary>The rows of a failed checkpoint, which stay in memory until it succeeds.</summary>
        public long UnwrittenBytes { get; set; }

        public long Bytes => FreshBytes + EndingBytes + UnwrittenBytes;

        public long Behind => Applied - Checkpoint;

        /// <summary>A checkpoint without a new entry would count as failed.</summary>
        public bool MayFreeMemory => FreshBytes > 0 && Behind > 0;
    }
}
