using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering;

/// <summary>The unread part of a route's backlog in one led group.</summary>
internal sealed class GroupBacklog(RouteKey route, LedGroup group, DuePosition from)
{
    public LedGroup Group { get; } = group;

    public ScanCursor Cursor { get; } = new(from, backlogOf: route);

    /// <summary>When this node learned of the backlog. Its jobs were due before that.</summary>
    public UnixMs KnownSince { get; } = group.Clock.Now;

    public bool HasMore => Cursor.Position.Due < ScanCursor.End.Due;

    /// <summary>The number of jobs that were spilled and not yet read since this node became the leader.</summary>
    public int FiledCount { get; set; }
}
