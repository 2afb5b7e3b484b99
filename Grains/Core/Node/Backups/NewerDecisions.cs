using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Node;

/// <summary>
/// The rule of each restore, merge and fill: a backup undoes no newer decision. A record that exists stays as it is. A
/// missing one may have been ended on purpose, so it comes back stopped: a job in doubt, a route or a schedule paused.
/// </summary>
/// <remarks>The commands themselves keep existing jobs, schedules and limits, and pause the routes that they write.
/// </remarks>
/// <param name="Case">What is known about the time since the backup.</param>
/// <param name="Routes">The routes of this cluster.</param>
public readonly record struct NewerDecisions(RestoreCase Case, RouteTable Routes)
{
    /// <summary>Returns whether an existing schedule lacks the pause of the backup only because it was created again,
    /// as an application does when it starts on an empty node.</summary>
    public static bool HasLostPause(ScheduleRow present, ScheduleRow saved)
    {
        var wasResumed = present.Missed is { Reason: SkipReason.Paused, Until.Value: > 0 };
        return saved.State == ScheduleState.Paused && present.State == ScheduleState.Active
            && present.CreatedAt != saved.CreatedAt && !wasResumed
            && (IsOtherHistory(present.Version, saved.Version) || present.Definition.IsSameAs(saved.Definition));
    }

    /// <summary>Like the other overload, for a route.</summary>
    public static bool HasLostPause(Route present, Route saved) =>
        saved.IsPaused && !present.IsPaused && present.Revision == present.Created
        && (IsOtherHistory(present.Revision, saved.Revision)
            || present.HasSameContent(saved with { IsPaused = false }));

    /// <summary>Returns the route that stays in place of one from the backup; null if there is none.</summary>
    public Route? FindKept(RouteKey key) =>
        Routes.TryGet(key, out var route) && route is { IsStandIn: false, IsDeleting: false } ? route : null;

    /// <summary>Returns whether a lane stays as it is. One with jobs does so even without fixed limits, because an
    /// operator may have removed them. The jobs of stopped nodes enter their lanes before the limits arrive.</summary>
    public bool Keeps(LaneView lane) =>
        lane.IsFixed || (Case == RestoreCase.InUse && lane.HolderCount + lane.ParkedCount > 0);

    /// <summary>Returns whether a missing schedule comes back paused. The command binds it to the present route. So
    /// one that <see cref="BackupPage.EncodeWithOrphans"/> has marked would send to a route that it never had.
    /// </summary>
    public bool Pauses(ScheduleRow saved) => Case == RestoreCase.InUse
        || (saved.RouteRevision == CommandNumber.None && Routes.TryGet(saved.Definition.Content.Route, out _));

    /// <summary>In a new cluster, the paused route holds the job back instead, unless it was resumed.</summary>
    internal bool PutsInDoubt(JobRow saved) => Doubts.CanApplyTo(saved) && Case != RestoreCase.StayedStopped
        && (Case == RestoreCase.InUse || FindKept(saved.Route) is { IsPaused: false });

    /// <summary>Returns a route as a command must write it. It shows that its pause is only the restore's, unless an
    /// operator has paused it before or after the backup.</summary>
    public Route RouteOf(Route saved, FeatureLevel level) => saved with
    {
        IsPausedByRestore = level >= FeatureLevel.RestorePauses && !saved.IsPaused
            && FindKept(saved.Key) is not { IsPausedOnPurpose: true },
    };

    /// <summary>Returns a missing schedule as it comes back.</summary>
    internal ScheduleRow ScheduleOf(ScheduleRow saved)
    {
        var row = saved.WithMoved(Case == RestoreCase.StayedStopped);
        return Pauses(saved) ? row with { State = ScheduleState.Paused, Watch = row.Watch.Ended() } : row;
    }

    /// <summary>The versions of one cluster only grow, so a record with a lower one has never known the pause.
    /// </summary>
    private static bool IsOtherHistory(CommandNumber present, CommandNumber saved) => present <= saved;
}
