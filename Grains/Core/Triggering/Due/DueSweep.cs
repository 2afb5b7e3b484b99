using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Triggering.Due;

/// <summary>Scans the due index for overdue jobs that are missing in memory, and usually finds them within two seconds.
/// It also advances the watermark and the floors.</summary>
internal sealed class DueSweep(
    TriggerContext context, LedGroups groups, TurnBuffer buffer, WaitingJobs waiting, Overflows overflows)
{
    /// <summary>A pass over a burst of jobs or many tombstones must not delay other jobs. So after their first pages,
    /// the passes of all groups together read one page per this interval.</summary>
    private const int SweepPageMs = 20;

    /// <summary>The interval after a page that had only jobs of overflows. Their routes read them anyway.</summary>
    private const int OverflowPageMs = 400;

    /// <summary>Passes begin at this many moments of each interval, so that the groups share turns and syncs.</summary>
    private const int StepsPerSweep = 2;

    private TriggerOptions Options => context.Options;

    /// <summary>Lowers the watermark to a waiting job. A running pass must not raise it above that job again.</summary>
    public static void LowerWatermark(LedGroup group, UnixMs due)
    {
        if (due < group.Watermark)
        {
            group.Watermark = due;
        }

        if (due < (group.Sweep.Lowered ?? due + 1))
        {
            group.Sweep.Lowered = due;
        }
    }

    /// <summary>Called when an entry was applied. A quiet group returns to the normal sweep interval.</summary>
    public void OnChanged(LedGroup group)
    {
        group.Sweep.HasChanged = true;
        var isPaused = group.Sweep is { IsInPass: true, Cursor.IsScanning: false };
        if (!isPaused)
        {
            group.Sweep.NextAt = MonoMs.Min(group.Sweep.NextAt, StepWithin(Options.SweepMs));
        }
    }

    /// <summary>Starts the next pass soon, because a job was dropped from memory.</summary>
    public void SweepSoon(LedGroup group)
    {
        group.Sweep.HasForgotten = true;
        group.Sweep.NextAt = context.Now + WaitingJobs.FullRetryMs;
        groups.HastenTimer(group, group.Sweep.NextAt);
    }

    /// <summary>Begins or continues a pass if it is time, and returns the time for the next call.</summary>
    public MonoMs Run(LedGroup group)
    {
        var sweep = group.Sweep;
        if (sweep.Cursor.IsScanning)
        {
            return MonoMs.Never;
        }

        if (context.Now < sweep.NextAt)
        {
            return sweep.NextAt;
        }

        sweep.NextAt = StepWithin(Options.SweepMs);
        if (sweep.IsInPass || TryBeginPass(group))
        {
            ReadPage(group);
        }

        return sweep.NextAt;
    }

    public void MoveFinishedFloor(LedGroup group)
    {
        var isOverdue = group.InheritedMoveAt != default
            && Math.Abs(group.Clock.Now - group.InheritedMoveAt) >= Options.FinishedFloorEveryMs;
        if (!group.Clock.IsValid || (context.Now < group.NextFinishedFloorAt && !isOverdue))
        {
            return;
        }

        group.InheritedMoveAt = default;
        group.NextFinishedFloorAt = context.Now + Options.FinishedFloorEveryMs;
        var deadFloor = group.Clock.Now - Options.DeadFloorLagMs;
        buffer.Post(group, new AdvanceFinishedFloor
        {
            Time = group.Clock.Now,
            Floor = group.Clock.Now - Options.FinishedRetentionMs,
            DeadFloor = group.MayRaiseDeadFloor(deadFloor) ? deadFloor : default,
        });
    }

    /// <summary>Returns the last moment for passes that is at most an interval away.</summary>
    private MonoMs StepWithin(int intervalMs)
    {
        var latest = context.Now + intervalMs;
        return latest - (latest.Value % Math.Max(1, Options.SweepMs / StepsPerSweep));
    }

    private bool TryBeginPass(LedGroup group)
    {
        var sweep = group.Sweep;
        sweep.IsCalm = !sweep.HasChanged;
        sweep.Until = group.Clock.Now - Options.SweepMs;
        var reach = sweep.IsCalm ? group.Clock.Now + Options.QuietSweepMs : sweep.Until;
        sweep.To = UnixMs.Min(reach, group.Window.Position.Due);
        if (!group.Clock.IsValid || sweep.To <= group.Watermark)
        {
            return false;
        }

        sweep.Counts = !sweep.HasForgotten;
        sweep.HasForgotten = false;
        sweep.HasChanged = false;
        sweep.FirstFound = null;
        sweep.Lowered = null;
        sweep.AsOf = null;
        sweep.IsInPass = true;
        sweep.Cursor.MoveTo(new DuePosition(group.Watermark, default));
        return true;
    }

    private void ReadPage(LedGroup group) =>
        buffer.Scan(group, group.Sweep.Cursor, group.Sweep.To, Options.ScanRowsMax, answer => OnScanned(group, answer));

    private void OnScanned(LedGroup group, in ScanAnswer answer)
    {
        var sweep = group.Sweep;
        sweep.Cursor.MoveTo(answer.Next);
        sweep.AsOf ??= answer.AsOf;
        sweep.NumbersAhead = answer.NumbersAhead;
        var overflowCount = 0;
        foreach (var job in answer.Jobs)
        {
            sweep.FirstFound ??= job.Due;
            if (job.Due > sweep.Until)
            {
                sweep.IsCalm = false;
                EndPass(group);
                return;
            }

            overflowCount += overflows.Contains(group, job) ? 1 : 0;
            OnFound(group, job);
        }

        if (answer.IsComplete)
        {
            EndPass(group);
        }
        else if (sweep.Counts && !sweep.HasForgotten)
        {
            var pageMs = overflowCount == answer.RowCount ? OverflowPageMs : SweepPageMs;
            sweep.NextAt = context.Now + (pageMs * groups.All.Count);
            groups.HastenTimer(group, sweep.NextAt);
        }
        else
        {
            // The pass does not pause: a job was dropped from memory, and only a sweep finds it again.
            ReadPage(group);
        }
    }

    private void OnFound(LedGroup group, in DueJob job)
    {
        if (waiting.IsOverlooked(group, job, out var overlooked))
        {
            CountMissed(group, job);
            waiting.TryAdvance(overlooked);
            return;
        }

        if (!overflows.Contains(group, job) && !waiting.IsFull && waiting.TryAdopt(group, job))
        {
            CountMissed(group, job);
            overflows.AddOrOverflow(group, job);
        }
    }

    /// <summary>Counts a job as missed if it was not in memory although it was written before the last pass.</summary>
    private void CountMissed(LedGroup group, in DueJob job)
    {
        var sweep = group.Sweep;
        var isOld = job.Version.Index - sweep.NumbersAhead <= sweep.KnownThrough;
        var isAdmissible = !waiting.IsBlocked(job.Route);
        if (sweep.Counts && !sweep.HasForgotten && isOld && isAdmissible)
        {
            context.Counters.WheelMissed++;
        }
    }

    private void EndPass(LedGroup group)
    {
        var sweep = group.Sweep;
        sweep.IsInPass = false;
        var seen = sweep.FirstFound ?? sweep.To;
        var lagging = group.Clock.Now - Options.WatermarkLagMs;
        var lowered = sweep.Lowered ?? lagging;
        group.Watermark = UnixMs.Min(seen, UnixMs.Min(lagging, lowered));
        sweep.KnownThrough = sweep.AsOf ?? sweep.KnownThrough;
        sweep.NextAt = StepWithin(sweep.IsCalm && !sweep.HasChanged ? Options.QuietSweepMs : Options.SweepMs);
        MoveDueFloor(group);
    }

    /// <summary>Proposes to raise the due floor to the watermark. The floor stays below open claims, because a released
    /// job waits in its old row again.</summary>
    private void MoveDueFloor(LedGroup group)
    {
        var floor = group.Watermark;
        foreach (var claim in group.Claims)
        {
            floor = UnixMs.Min(floor, claim.Due);
        }

        var isWorthIt = group.HasDoneSinceFloor && floor >= group.FloorProposed + Options.FloorStepMs;
        if (!isWorthIt || context.Now < group.NextFloorAt || group.Sweep.AsOf is not { } asOf)
        {
            return;
        }

        group.HasDoneSinceFloor = false;
        group.NextFloorAt = context.Now + Options.FloorStepMs;
        group.FloorProposed = floor;
        buffer.Post(group, new AdvanceDueFloor
        {
            Time = group.Clock.Now,
            Floor = floor,
            AsOf = asOf,
        });
    }
}
