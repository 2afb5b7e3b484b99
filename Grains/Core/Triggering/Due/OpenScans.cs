using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering.Due;

/// <summary>Tracks a group's open scans, and the changes that their results may not show.</summary>
/// <remarks>A change is kept until all earlier scans have ended. A busy group may never be without a scan.</remarks>
internal sealed class OpenScans
{
    private readonly SortedList<long, OpenScan> _scans = [];
    private readonly Dictionary<JobKey, Change> _gone = [];
    private readonly Dictionary<JobKey, Change> _spilled = [];

    /// <summary>When the oldest scan counts as lost.</summary>
    public MonoMs NextDeadline => _scans.Count > 0 ? _scans.GetValueAtIndex(0).LostAt : MonoMs.Never;

    private long OldestId => _scans.GetKeyAtIndex(0);

    /// <summary>Each scan must have a higher id than the one before.</summary>
    public void Begin(long id, ScanCursor cursor, MonoMs lostAt, Action<ScanAnswer> onAnswer) =>
        _scans.Add(id, new OpenScan(cursor, lostAt, onAnswer));

    public bool IsOpen(long id) => _scans.ContainsKey(id);

    /// <summary>Passes an answer to its reader, unless the scan was given up.</summary>
    public void OnAnswer(in ScanAnswer answer)
    {
        if (_scans.TryGetValue(answer.Id, out var scan))
        {
            scan.OnAnswer(answer);
            End(answer.Id);
        }
    }

    /// <summary>Gives up the scans that have timed out, including those of routes that no longer read.</summary>
    public void GiveUpLost(MonoMs now)
    {
        while (NextDeadline <= now)
        {
            _scans[OldestId].Cursor.GiveUpScan(now);
            End(OldestId);
        }
    }

    /// <summary>Called when a version of a job stops waiting. Any open scan may still return it.</summary>
    public void OnGone(JobKey key, CommandNumber version) => Record(_gone, key, version);

    /// <summary>Called when a job moves to a backlog. An open scan of the due index may still return it.</summary>
    public void OnSpilled(JobKey key, CommandNumber version) => Record(_spilled, key, version);

    /// <summary>Called when a job begins to wait. A version waits again if its claim is released.</summary>
    public void OnWaiting(JobKey key)
    {
        _gone.Remove(key);
        _spilled.Remove(key);
    }

    public bool IsGone(JobKey key, CommandNumber version) => Covers(_gone, key, version);

    public bool IsSpilled(JobKey key, CommandNumber version) => Covers(_spilled, key, version);

    private static bool Covers(Dictionary<JobKey, Change> changes, JobKey key, CommandNumber version) =>
        changes.TryGetValue(key, out var change) && change.Version >= version;

    private void End(long id)
    {
        _scans.Remove(id);
        if (_scans.Count == 0)
        {
            _gone.Clear();
            _spilled.Clear();
        }
        else if (id < OldestId)
        {
            RemoveOutdated(_gone);
            RemoveOutdated(_spilled);
        }
    }

    private void Record(Dictionary<JobKey, Change> changes, JobKey key, CommandNumber version)
    {
        if (_scans.Count > 0)
        {
            changes[key] = new Change(version, _scans.GetKeyAtIndex(_scans.Count - 1));
        }
    }

    private void RemoveOutdated(Dictionary<JobKey, Change> changes)
    {
        foreach (var (key, change) in changes)
        {
            if (change.NewestScanId < OldestId)
            {
                changes.Remove(key);
            }
        }
    }

    private readonly record struct OpenScan(ScanCursor Cursor, MonoMs LostAt, Action<ScanAnswer> OnAnswer);

    private readonly record struct Change(CommandNumber Version, long NewestScanId);
}
