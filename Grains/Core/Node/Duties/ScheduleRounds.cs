using System.Linq;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Node;

/// <summary>Plans the schedules of one vnode for one term of its leader.</summary>
/// <remarks>A round plans the schedules that are awake. The next round begins when all commands have been applied or
/// lost, and reads the index again. So no schedule is kept in memory, and a lost command needs no handling.</remarks>
internal sealed class ScheduleRounds(JobStateMachine vnode, SchedulePlanner planner, RouteTable routes)
{
    /// <summary>A round is short, because a schedule that wakes during it must wait for its end.</summary>
    public const int RowsMax = 32;

    /// <summary>Rounds begin at multiples of this time on the due clock, in ms, so that vnodes share their syncs.
    /// </summary>
    private const int StepMs = 48;

    /// <summary>A command is small, but its job has a copy of the meta. This bounds what a round writes.</summary>
    private const int MetaBytesMax = 1024 * 1024;

    private const int RetimeRowsMax = 32;

    /// <summary>While a herd waits, the other schedules get a round this often. That is well within
    /// <see cref="ScheduleRow.LeadMs"/>.</summary>
    private const int PassingMs = 2 * StepMs;
    private readonly AlertHours _hours = new(routes);

    /// <summary>The pass fetches its pages separately from the rounds, so that it does not delay due schedules.
    /// </summary>
    private readonly RowWait _passRows = new(FetchPriority.Due);
    private JobKey _retimedUpTo;
    private MonoMs _nextRetime;
    private MonoMs _retryAt;
    private MonoMs _plannedAt;
    private UnixMs? _wakeSeen;

    /// <summary>The revision of the routes when the present pass began; null once the pass has found work.</summary>
    private CommandNumber? _passRevision;

    /// <summary>The revision of the routes at which a whole pass has found no schedule to plan again.</summary>
    private CommandNumber? _checkedRevision;

    /// <summary>The schedules without a route that the passes have found.</summary>
    public CutOffSchedules CutOff { get; } = new(vnode, routes);

    /// <summary>The number of commands whose results are unknown.</summary>
    public int OpenCount { get; private set; }

    public RowWait Rows { get; } = new(FetchPriority.Due);

    /// <summary>The vnode's group, for <see cref="PassFetch"/>.</summary>
    public GroupId Group { get; init; }

    /// <summary>The page that the last call of <see cref="Plan"/> has missed. The caller must fetch it.</summary>
    public RowFetch? PassFetch { get; private set; }

    /// <summary>Whether the last round was full, so that more schedules are probably awake.</summary>
    public bool HasHerd { get; private set; }

    /// <summary>Whether the herd must wait for the node's open rounds. Other schedules pass it.</summary>
    public bool MustHerdWait { get; set; }

    /// <summary>Whether schedules with large metas must wait, as new jobs do.</summary>
    public bool IsMemoryShort { get; set; }

    /// <summary>Whether the route table has not been confirmed since the node started. It may be of any age, so no
    /// schedule is skipped, suspended, resumed or reported because of it.</summary>
    public bool AreRoutesUnproven { get; set; }

    /// <summary>Whether a schedule now needs the leader earlier than the last round expected.</summary>
    public bool HasNews => OpenCount == 0 && ((vnode.NextWake is { } wake && !(_wakeSeen <= wake)) || CutOff.IsOld);

    private bool NeedsRetime => !_passRows.IsWaiting && (vnode.Schedules.HasOtherEdition(planner.Edition)
        || (DependsOnRoutes && _checkedRevision != routes.Revision) || MayHaveLostRoute || CutOff.IsOld);

    private bool DependsOnRoutes => vnode.Schedules.HasSuspended || vnode.Schedules.FollowingHoursCount > 0;

    private bool MayHaveLostRoute => vnode.Fences.HasSeenDeletion && !(_checkedRevision >= routes.RemovalRevision);

    /// <summary>Returns whether the vnode needs no timer, because a round is open or nothing is left to plan. In that
    /// case, any wake time sets <see cref="HasNews"/> from now on.</summary>
    public bool TrySleep()
    {
        var isIdle = OpenCount > 0 || Rows.IsWaiting || (vnode.NextWake is null && !NeedsRetime);
        if (isIdle)
        {
            _wakeSeen = null;
        }

        return isIdle;
    }

    /// <summary>Returns when to call <see cref="Plan"/>, given the present time on both clocks. The due clock may
    /// step, so ask again regularly.</summary>
    public MonoMs NextRound(MonoMs now, UnixMs time)
    {
        _wakeSeen = vnode.NextWake;
        var wakeAt = _wakeSeen is { } wake
            ? now + Math.Max(0, ((wake.Value + StepMs - 1) / StepMs * StepMs) - time.Value)
            : MonoMs.Never;
        var at = MonoMs.Min(wakeAt, NeedsRetime ? _nextRetime : MonoMs.Never);
        var earliest = MustHerdWait ? _plannedAt + PassingMs : _retryAt;
        return MonoMs.Max(at, earliest);
    }

    /// <summary>Plans a round. The caller proposes each command, and reports its result.</summary>
    /// <returns>The commands, each with the size of the job that it may create. None if the probe misses.</returns>
    public List<(AdvanceSchedule Command, DatabaseUse Growth)> Plan(MonoMs now, UnixMs time, int rowsMax = RowsMax)
    {
        PassFetch = null;
        var isAwake = vnode.NextWake <= time;
        var keys = isAwake ? vnode.Schedules.FindAwake(time, rowsMax, passingMax: RowsMax, IsMemoryShort) : [];
        if (!vnode.Probe.HasMissed)
        {
            HasHerd = keys.Count >= rowsMax;
        }

        keys.ForEach(key => vnode.VNode.Probe.HasSchedule(key));
        if (vnode.Probe.HasMissed)
        {
            return [];
        }

        if (NeedsRetime && now >= _nextRetime)
        {
            keys.AddRange(ContinuePass(now, time));
        }

        var (commands, bytes) = (new List<(AdvanceSchedule, DatabaseUse)>(keys.Count), 0);
        for (var i = 0; i < keys.Count && bytes < MetaBytesMax; i++)
        {
            var row = vnode.Schedules.Find(keys[i]);
            Invariant.Require(row is not null);
            if (IsMemoryShort && ScheduleTable.IsLarge(row))
            {
                continue;
            }

            var command = planner.Plan(keys[i], row, time, IsRoutePaused(row)) with
            {
                IsRouteDeleted = CutOffSchedules.IsRouteDeleted(routes, row),
                Closed = _hours.Of(row, time),
                AwaitedSince = row.Watch.AwaitedSince,
            };
            var suspends = command.ZoneEdition == ScheduleRow.SuspendedEdition;
            if (AreRoutesUnproven && (command.IsRouteDeleted || suspends != row.IsSuspended || NeedsHours(row, time)))
            {
                continue;
            }

            commands.Add((command, Growth.OfOccurrence(keys[i], row)));
            bytes += row.Definition.Content.Meta.Length;
        }

        var isOnlyLargeAwake = isAwake && IsMemoryShort && !vnode.Schedules.MayHaveSmallAwake(time);
        if (commands.Count == 0 && (keys.Count > 0 || isOnlyLargeAwake))
        {
            _retryAt = now + StepMs;
        }

        _plannedAt = now;
        OpenCount = commands.Count;
        return commands;
    }

    /// <summary>Handles the result of a command. After a refusal the next round waits, or the node would spin.
    /// </summary>
    public void OnAnswer(ErrorCode code, MonoMs now)
    {
        OpenCount--;
        if (code is not (ErrorCode.None or ErrorCode.VersionMismatch))
        {
            _retryAt = now + StepMs;
        }
    }

    private static bool NeedsHours(ScheduleRow row, UnixMs time) => row.Watch.FollowsHours || row.Deadline <= time;

    /// <summary>A table that is older than the schedule says nothing about its route.</summary>
    private bool IsRoutePaused(ScheduleRow row) => routes.Revision < row.RouteRevision
        ? row.IsSuspended
        : routes.TryGet(row.Definition.Content.Route, out var route) && route.IsPaused;

    /// <summary>The round has all of its rows by now, so the pass can take over the probe.</summary>
    private List<JobKey> ContinuePass(MonoMs now, UnixMs time)
    {
        vnode.Probe.End();
        _passRows.Begin(vnode.Probe);
        var outdated = FindOutdated(time);
        PassFetch = _passRows.End(vnode.Probe, Group);
        _nextRetime = outdated is null ? now : now + StepMs;
        return outdated ?? [];
    }

    /// <summary>New time-zone data may make a time earlier, new hours may move a deadline, and a suspended schedule has
    /// no wake time. So the leader passes through all schedules, instead of waiting until they wake.</summary>
    /// <returns>Null if the probe has missed.</returns>
    private List<JobKey>? FindOutdated(UnixMs time)
    {
        var page = vnode.ListKeys(RowSpace.Schedules, database: "", collection: "", _retimedUpTo, RetimeRowsMax);
        if (page is not var (keys, isCut))
        {
            return null;
        }

        if (_retimedUpTo == default)
        {
            _passRevision = routes.Revision;
            CutOff.BeginPass();
        }

        _retimedUpTo = isCut ? keys[^1] : default;
        var views = keys.Select(vnode.GetSchedule).OfType<ScheduleView>().ToList();
        views.ForEach(CutOff.Visit);
        var outdated = views.FindAll(view => HasOldTimes(view.Row) || _hours.IsOutdated(view.Row, time))
            .ConvertAll(static view => view.Key);

        // A command may be lost, so another pass follows.
        if (outdated.Count > 0)
        {
            _passRevision = null;
        }

        if (_retimedUpTo == default)
        {
            _checkedRevision = _passRevision;
            CutOff.EndPass();
        }

        return outdated;
    }

    private bool HasOldTimes(ScheduleRow row) =>
        row.ZoneEdition != 0 && (row.IsSuspended ? !IsRoutePaused(row) : row.ZoneEdition != planner.Edition);
}
