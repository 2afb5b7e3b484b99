using TimeMachine.Core.Log;
using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Engine;

/// <summary>Keeps a group that cannot commit or apply from using up the log and the memory that all groups share.
/// </summary>
/// <remarks>A group's waiting entries may take up to half of the space that is still free. So a share shrinks as
/// more groups wait, and room remains for the others. See docs/adr/0056-a-stuck-vnode-leaves-room.md.</remarks>
public sealed class GroupShares
{
    /// <summary>A group may always have this many uncommitted bytes in memory.</summary>
    private const int MemoryBytesMin = 64 * 1024;

    private readonly EngineOptions _options;
    private readonly NodeLog _log;
    private readonly List<RaftCore> _groups;

    internal GroupShares(EngineOptions options, NodeLog log, List<RaftCore> groups)
    {
        _options = options;
        _log = log;
        _groups = groups;
    }

    /// <summary>The group whose store hangs. No checkpoint frees its entries, so the applied ones wait too.</summary>
    public GroupId? Hanging { get; set; }

    /// <summary>Even in a full log, the claims and outcomes of a group need room for several entries.</summary>
    private long LogShareBytes => Math.Max(_log.EntryRoomKeptBytes / 4, _log.NewWorkRoomBytes / 2);

    /// <summary>Returns whether a leader may append another entry.</summary>
    internal bool MayPropose(RaftCore core) =>
        core.Role != RaftRole.Leader
        || (core.UncommittedBytes <= LogShareBytes && !ExceedsLogShare(core) && !ExceedsMemoryShare(core));

    /// <summary>Returns whether a follower may store more entries.</summary>
    /// <remarks>It never refuses because of uncommitted entries alone. A new leader needs its whole log on a majority
    /// before it can commit any of them.</remarks>
    internal bool MayAccept(RaftCore core)
    {
        var waitsForStore = core.Group == Hanging || core.AppliedIndex < core.CommitIndex;
        return core.LacksRows || !waitsForStore || !ExceedsLogShare(core);
    }

    private bool ExceedsLogShare(RaftCore core) =>
        _log.LagBytes(core.Group) > LogShareBytes
        && (core.Group == Hanging || _log.UnappliedBytes(core.Group, core.AppliedIndex) > LogShareBytes);

    /// <summary>Only a leader's uncommitted entries cannot be evicted.</summary>
    private bool ExceedsMemoryShare(RaftCore core)
    {
        if (core.UncommittedBytes <= MemoryBytesMin)
        {
            return false;
        }

        var freeBytes = _options.EntryBytesMax;
        foreach (var group in _groups)
        {
            freeBytes -= group.Role == RaftRole.Leader ? group.UncommittedBytes : 0;
        }

        return core.UncommittedBytes > freeBytes / 2;
    }
}
