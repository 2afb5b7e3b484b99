using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering.Due;

/// <summary>Tracks a group's open scans, and the changes that their results may not show.</summary>
/// <remarks>A change is kept until all earlier scans have ended. A busy group may never be without a scan.</remarks>
internal sealed class OpenScans
{
    private readonly List<long> _ids = [];
    private readonly Dictionary<JobKey, Change> _gone = [];
    private readonly Dictionary<JobKey, Change> _spilled = [];

    /// <summary>Each scan must have a higher id than the one before.</summary>
    public void Begin(long id) => _ids.Add(id);

    public void End(long id)
    {
        var wasOpen = _ids.Remove(id);
        Invariant.Require(wasOpen);
        if (_ids.Count == 0)
        {
            _gone.Clear();
            _spilled.Clear();
        }
        else if (id < _ids[0])
        {
            RemoveOutdated(_gone);
            RemoveOutdated(_spilled);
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

    private void Record(Dictionary<JobKey, Change> changes, JobKey key, CommandNumber version)
    {
        if (_ids.Count > 0)
        {
            changes[key] = new Change(version, _ids[^1]);
        }
    }

    private void RemoveOutdated(Dictionary<JobKey, Change> changes)
    {
        foreach (var (key, change) in changes)
        {
            if (change.NewestScanId < _ids[0])
            {
                changes.Remove(key);
            }
        }
    }

    private readonly record struct Change(CommandNumber Version, long NewestScanId);
}
