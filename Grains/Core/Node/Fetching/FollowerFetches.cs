using TimeMachine.Core.Engine;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Node;

/// <summary>Begins the fetches of a node's followers together, because no client waits for their entries. The fetches
/// then share the wake-ups of threads, and each serves several entries.</summary>
/// <remarks>An entry waits for at most two rounds: one for an earlier entry's rows, and one for its own.</remarks>
internal sealed class FollowerFetches(MultiRaft engine) : Duty
{
    /// <summary>The time between two rounds. After a longer pause, a fetch begins at once.</summary>
    public const int RoundMs = 50;

    /// <summary>A follower with more committed entries to apply fetches at once: its batch is large enough.</summary>
    public const int EntriesMax = 16;

    /// <summary>A round begins early once this many entries wait on the node. With 1,000 unapplied entries, the node
    /// would count as catching up, and no leadership would move to it.</summary>
    public const int RoundEntriesMax = 256;

    private readonly Dictionary<GroupId, (GroupReplica Replica, RowFetch Fetch)> _deferred = [];
    private readonly List<RowFetch> _urgent = [];
    private MonoMs _nextRound;
    private long _entryCount;

    public override bool HasWork(MonoMs now) => _urgent.Count > 0 || _entryCount >= RoundEntriesMax;

    public override MonoMs NextDeadline(MonoMs now) => _deferred.Count > 0 ? _nextRound : MonoMs.Never;

    /// <summary>Defers the fetch for a replica's next entry.</summary>
    /// <returns>False if it must begin now.</returns>
    public bool TryDefer(GroupReplica replica, RaftCore core, RowFetch fetch)
    {
        if (replica.Point.Index < replica.DeferredThrough || !MayWait(replica, core))
        {
            return false;
        }

        replica.DeferredThrough = core.CommitIndex;
        _entryCount += core.CommitIndex - replica.Point.Index;
        _deferred.Add(replica.Group, (replica, fetch));
        return true;
    }

    public override void Advance(MonoMs now, NodeOutput output)
    {
        output.Fetches.AddRange(_urgent);
        _urgent.Clear();
        if (now < NextDeadline(now) && _entryCount < RoundEntriesMax)
        {
            return;
        }

        // A higher priority would delay due jobs, and a lower one would delay a follower that becomes the leader.
        foreach (var (_, fetch) in _deferred.Values)
        {
            output.Fetches.Add(fetch with { Priority = FetchPriority.Call });
        }

        _deferred.Clear();
        _entryCount = 0;
        _nextRound = now + RoundMs;
    }

    public override void OnEngineAdvanced(EngineOutput output, MonoMs now)
    {
        foreach (var range in output.Applies)
        {
            _entryCount += _deferred.ContainsKey(range.Group) ? range.Last - range.First + 1 : 0;
            ReleaseIfUrgent(range.Group);
        }

        foreach (var change in output.RoleChanges)
        {
            ReleaseIfUrgent(change.Group);
        }
    }

    public override void OnLeadingEnded(GroupReplica replica, MonoMs now, NodeOutput output) => Release(replica.Group);

    /// <summary>A former leader may still have calls to answer.</summary>
    private static bool MayWait(GroupReplica replica, RaftCore? core) =>
        core is { Role: RaftRole.Follower } && core.CommitIndex - replica.Point.Index <= EntriesMax
        && replica.Proposed.IsEmpty && replica.Reads.Count == 0;

    private void ReleaseIfUrgent(GroupId group)
    {
        if (_deferred.TryGetValue(group, out var deferred) && !MayWait(deferred.Replica, engine.Find(group)))
        {
            Release(group);
        }
    }

    private void Release(GroupId group)
    {
        if (_deferred.Remove(group, out var deferred))
        {
            _urgent.Add(deferred.Fetch);
        }
    }
}
