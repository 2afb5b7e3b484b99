using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering.Due;

/// <summary>Finds the due jobs of the groups that this node leads, and puts them into their routes' queues.</summary>
internal sealed class DueJobs
{
    private readonly TriggerContext _context;
    private readonly LedGroups _groups;
    private readonly RouteQueues _queues;
    private readonly Overflows _overflows;
    private readonly DueWindow _window;
    private readonly DueSweep _sweep;

    public DueJobs(TriggerContext context, LedGroups groups, TurnBuffer buffer, RouteQueues queues)
    {
        _context = context;
        _groups = groups;
        _queues = queues;
        Waiting = new WaitingJobs(context, groups, queues);
        Backlogs = new Backlogs(context, buffer, queues, Waiting);
        _overflows = new Overflows(context, buffer, queues, Waiting);
        _window = new DueWindow(context, groups, buffer, Waiting, _overflows);
        _sweep = new DueSweep(context, groups, buffer, Waiting, _overflows);
    }

    public WaitingJobs Waiting { get; }

    public Backlogs Backlogs { get; }

    private TriggerOptions Options => _context.Options;

    public MonoMs NextDeadline(bool isResting) => MonoMs.Min(
        isResting && AreAllIdle() ? MonoMs.Never : _groups.NextDeadline,
        Waiting.NextWheelTurn(),
        _overflows.NextDeadline);

    public void OnLeading(LedGroup group, LeadingState state, MonoMs now)
    {
        foreach (var route in state.RoutesWithBacklog)
        {
            Backlogs.Add(_queues.Of(route), group, default);
        }

        group.Sweep.NextAt = now + Options.SweepMs + _context.Draws.Below(Options.SweepMs);
        group.NextFloorAt = now + Options.FloorStepMs;
        group.NextFinishedFloorAt = now + Options.FinishedFloorEveryMs;
        group.InheritedMoveAt = state.FloorsMovedAt;
        group.MayRaiseDeadFloor = state.MayRaiseDeadFloor;
        _groups.SetTimer(group, now);
    }

    public void OnLeadingEnded(LedGroup group)
    {
        Waiting.RemoveAll(group);
        Backlogs.RemoveAll(group);
        _overflows.RemoveAll(group);
    }

    public void OnApplied(LedGroup group) => _sweep.OnChanged(group);

    /// <summary>Called when a job starts waiting for an attempt. If a claim for it is already proposed, the job is
    /// queued again only if that claim fails.</summary>
    public void OnArmed(LedGroup group, in JobEffect effect)
    {
        var job = new DueJob(
            effect.Key, effect.Version, effect.Due, effect.Route, effect.Mode, effect.ExpiresAt, effect.AttemptCount)
        {
            Bytes = effect.Bytes,
            IsInLane = effect.IsInLane,
        };
        group.Scans.OnWaiting(effect.Key);
        if (group.TryFindProposed(effect.Key, effect.Version, out var claim))
        {
            claim.Unclaimed = new UnclaimedJob(job, effect.InBacklog, IsConfirmed: true);
        }
        else if (effect.InBacklog)
        {
            Backlogs.OnSpilled(group, job);
        }
        else
        {
            _window.Add(group, job);
        }

        if (!effect.InBacklog)
        {
            DueSweep.LowerWatermark(group, effect.Due);
        }
    }

    /// <summary>Called when a version of a job no longer waits: it was claimed, replaced or ended.</summary>
    public void OnGone(LedGroup group, in JobEffect effect)
    {
        group.HasDoneSinceFloor = true;
        group.Scans.OnGone(effect.Key, effect.Version);
        if (Waiting.TryFind(group, effect.Key, out var id) && Waiting[id].Version <= effect.Version)
        {
            Waiting.Remove(id);
        }
    }

    /// <summary>Puts the job of a failed claim back among the waiting jobs. If the job may have changed meanwhile,
    /// it is read from disk again instead.</summary>
    public void Return(LedGroup group, in UnclaimedJob unclaimed)
    {
        var (job, inBacklog, isConfirmed) = unclaimed;
        if (!isConfirmed && inBacklog)
        {
            Backlogs.Add(_queues.Of(job.Route), group, new DuePosition(job.Due, job.Key));
        }
        else if (!isConfirmed)
        {
            _sweep.SweepSoon(group);
        }
        else if (Waiting.TrySupersede(group, job))
        {
            Waiting.AddAgain(group, job, inBacklog);
        }
    }

    /// <summary>Pauses the claims of a group whose log has refused a proposal. Without the pause, the node would
    /// propose and be refused in an endless loop.</summary>
    public void DelayClaims(LedGroup group)
    {
        group.NoteRefusal(_context.Now);
        group.RetryAt = _context.Now + Options.ProposeAgainMs;
        _groups.HastenTimer(group, group.RetryAt.Value);
    }

    /// <summary>Runs the groups' expired timers: resumes claims, requests scans, advances the finished floor.</summary>
    public void RunTimers()
    {
        var now = _context.Now;
        while (_groups.TakeExpired() is { } group)
        {
            ResumeClaimsIfDue(group);
            group.Scans.GiveUpLost(now);

            // Timers are aligned to multiples of SweepMs, so that one turn handles all idle groups.
            var next = group.RetryAt ?? now + (Options.SweepMs - (now.Value % Options.SweepMs));
            next = MonoMs.Min(next, _window.Run(group), _sweep.Run(group));
            _sweep.MoveFinishedFloor(group);
            _groups.SetTimer(group, MonoMs.Min(next, group.Scans.NextDeadline));
        }
    }

    public void ReadOverflows() => _overflows.Run();

    /// <summary>Returns whether the timers of all groups can wait for the next turn, which comes within one quiet sweep
    /// interval.</summary>
    private bool AreAllIdle()
    {
        foreach (var group in _groups.All)
        {
            var isSwept = group.Sweep is { IsCalm: true, HasChanged: false, HasForgotten: false, IsInPass: false };
            var isLoaded = group.Window.Position.Due > group.Clock.Now + (2 * Options.QuietSweepMs);
            if (!isSwept || !isLoaded || group.RetryAt is not null)
            {
                return false;
            }
        }

        return true;
    }

    private void ResumeClaimsIfDue(LedGroup group)
    {
        if (group.RetryAt is { } until && until <= _context.Now)
        {
            group.RetryAt = null;
            Backlogs.Activate(group);
        }
    }
}
