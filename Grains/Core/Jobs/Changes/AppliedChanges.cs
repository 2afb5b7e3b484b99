using System.Runtime.InteropServices;

namespace TimeMachine.Core.Jobs.Changes;

/// <summary>Collects the changes that one entry makes to the states and versions of jobs, in order.</summary>
public sealed class AppliedChanges
{
    private readonly List<JobChange> _changes = [];
    private UnixMs _time;

    /// <summary>Whether the last change is the end of a claim. If the same command then writes the job's row, the job
    /// was never seen in the state of its old row.</summary>
    private bool _isLastProvisional;

    public ReadOnlySpan<JobChange> All => CollectionsMarshal.AsSpan(_changes);

    internal void Clear()
    {
        _changes.Clear();
        _isLastProvisional = false;
    }

    internal void BeginCommand(UnixMs time) => (_time, _isLastProvisional) = (time, false);

    internal void OnPut(JobKey key, JobRow? old, JobRow next)
    {
        if (old is null || old.State != next.State || old.Version != next.Version)
        {
            Add(key, next, next.State);
        }

        _isLastProvisional = false;
    }

    internal void OnRemoved(JobKey key, JobRow row) => Add(key, row, row.State, isDeleted: true);

    internal void OnClaimed(JobKey key, JobRow row) => Add(key, row, JobState.Claimed);

    internal void OnClaimEnded(JobKey key, JobRow row)
    {
        Add(key, row, row.State);
        _isLastProvisional = true;
    }

    private void Add(JobKey key, JobRow row, JobState state, bool isDeleted = false)
    {
        if (_isLastProvisional && _changes[^1].Key == key)
        {
            _changes.RemoveAt(_changes.Count - 1);
        }

        _changes.Add(new JobChange(key, row.Route, row.Content.Tags, state, row.Version, _time, isDeleted));
        _isLastProvisional = false;
    }
}
