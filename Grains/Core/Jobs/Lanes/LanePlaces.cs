namespace TimeMachine.Core.Jobs.Lanes;

/// <summary>Decides which jobs hold the places of a lane. Only those are in the due index, so triggering knows nothing
/// of lanes.</summary>
internal sealed class LanePlaces(ApplyContext vnode)
{
    private LaneTable Lanes => vnode.Jobs.Lanes;

    private bool KeepsOrder => !vnode.Rules.AreBefore04;

    /// <summary>Returns the row of a job that is about to wait: parked, or with a place.</summary>
    public JobRow Place(JobKey job, JobRow? old, JobRow next)
    {
        var lane = Lanes.Open(LaneRow.KeyOf(job));
        if (old is { IsInLane: true } && old.Version == next.Version)
        {
            if (next.AttemptCount > old.AttemptCount)
            {
                TryBeginGap(job, next);
            }

            return old.IsParked && KeepsOrder ? Parked(lane, next) : AfterGap(lane, job, next, old.IsParked);
        }

        if (next.HasInheritedFailure && old is { IsInLane: true, IsParked: false })
        {
            next = next with { ArmedAt = lane.Holders[lane.IndexOfHolder(job)].ArmedAt };
        }

        next = Corrected(next);
        var terms = lane.TermsWith(next);

        // A new version can take over the place of an old one that was never sent.
        var takenCount = lane.Holders.FindAll(holder => holder.HasBegun || holder.Position.Job != job).Count;
        var hasPlace = takenCount < terms.Concurrency && lane.IsFirst(LanePosition.Of(job, next))
            && vnode.Barriers.FindBlocking(job, next) is null;
        var gapEnd = lane.GapEndUnder(terms, vnode.Time);
        return hasPlace ? Holding(next, gapEnd) : Parked(lane, next);
    }

    /// <summary>Writes a job that has a place. Its <c>ArmedAt</c> moves to the lane's row.</summary>
    public void Arm(JobKey job, JobRow? old, JobRow next)
    {
        vnode.Arm(job, old, next with { ArmedAt = default });
        if (!vnode.IsTakenBack(next.ArmedAt))
        {
            return;
        }

        // The backoff began before the clock stepped back. A rewind corrects it at the job's trigger time.
        var lane = Lanes.Open(LaneRow.KeyOf(job));
        var index = lane.IndexOfHolder(job);
        lane.Holders[index] = lane.Holders[index] with { ArmedAt = next.ArmedAt };
        var isRewoundInTime = old is { IsInLane: true, IsParked: false } && old.TriggerTime <= next.TriggerTime;
        if (!isRewoundInTime)
        {
            Lanes.Clock.Raise(next.ArmedAt);
        }
    }

    /// <summary>Begins the gap after an attempt of a job that keeps its place.</summary>
    /// <returns>False if the job has no lane with a gap.</returns>
    public bool TryBeginGap(JobKey job, JobRow row)
    {
        if (!KeepsOrder || !row.IsInLane || Lanes.Open(LaneRow.KeyOf(job)) is not { Terms.GapMs: > 0 } lane)
        {
            return false;
        }

        lane.BeginGap(vnode.Time);
        return true;
    }

    /// <summary>Ends a command: gives the places of the lanes that it has changed to their first jobs.</summary>
    public void Settle()
    {
        if (KeepsOrder)
        {
            Lanes.NoteTime(vnode.Number, vnode.Time);
        }

        foreach (var lane in Lanes.Opened)
        {
            if (KeepsOrder)
            {
                LaneWaits.Shorten(vnode, lane);
            }

            while (TryPromote(lane) || TryDisplace(lane))
            {
                Invariant.Require(lane.Holders.Count <= LaneTerms.ConcurrencyMax);
            }
        }

        Lanes.Close(vnode.Number, vnode.Time);
    }

    private JobRow AfterGap(LaneRow lane, JobKey job, JobRow row, bool isParked)
    {
        if (KeepsOrder)
        {
            var index = lane.IndexOfHolder(job);
            lane.Holders[index] = lane.Holders[index] with { OwnWaitEnd = row.Due };
        }

        return Holding(row, lane.GapEnd) with { IsParked = isParked };
    }

    private static JobRow Holding(JobRow row, UnixMs notBefore) =>
        row with { IsParked = false, Due = UnixMs.Max(row.Due, notBefore) };

    /// <summary>A job's due time is computed again when it gets its place. So a parked job does not keep a due time
    /// that came from the clock or the gap. It keeps a backoff, and the time at which that began.</summary>
    private JobRow Parked(LaneRow lane, JobRow row)
    {
        var hasOwnWait = !KeepsOrder || row.Due > UnixMs.Max(vnode.Time, lane.GapEnd);
        var due = hasOwnWait ? row.Due : row.TriggerTime;
        var armedAt = row.ArmedAt == default ? vnode.ArmedAt : row.ArmedAt;
        var hasBackoff = KeepsOrder && (due > row.TriggerTime || row.HasInheritedFailure);
        return row with { IsParked = true, InBacklog = false, Due = due, ArmedAt = hasBackoff ? armedAt : default };
    }

    /// <summary>Restarts a job's backoff if the clock has stepped back, and no rewind has corrected it yet.</summary>
    private JobRow Corrected(JobRow row) =>
        vnode.IsTakenBack(row.ArmedAt) && !vnode.IsTakenBack(row.TriggerTime) ? row.RearmedAt(vnode.Time) : row;

    private bool TryPromote(LaneRow lane)
    {
        if (lane.Holders.Count >= lane.Terms.Concurrency || lane.Listed.Count == 0)
        {
            return false;
        }

        var job = lane.Listed[0].Job;
        var row = vnode.Jobs.Find(job);
        Invariant.Require(row is { IsParked: true });
        if (vnode.Barriers.TryBlock(job, row))
        {
            return false;
        }

        // The job joins the end of its route's queue, so the lanes of a route take turns.
        Arm(job, row, Holding(Corrected(row), UnixMs.Max(vnode.Time, lane.GapEnd)));
        return true;
    }

    /// <summary>Parks a holder that has not begun, if an earlier job needs its place or the limit has fallen. So a job
    /// for next year blocks nothing, even if a wrong clock has let it begin. Lower limits of an operator also park the
    /// holders that wait for a retry.</summary>
    private bool TryDisplace(LaneRow lane)
    {
        var surplus = lane.Holders.Count - lane.Terms.Concurrency;
        var last = surplus < 0 ? null : FindLastIdle(lane, mayHaveBegun: false);
        last ??= surplus > 0 && lane.FixedTerms.IsSet ? FindLastIdle(lane, mayHaveBegun: true) : null;
        if (last is not { } idle || (surplus == 0 && lane.IsFirst(idle)))
        {
            return false;
        }

        var row = vnode.Jobs.Find(idle.Job);
        Invariant.Require(row is { IsParked: false });
        vnode.EmitDisarmed(idle.Job, row);
        var index = lane.IndexOfHolder(idle.Job);
        if (vnode.WrongTimes.MustYield(lane.Holders[index]))
        {
            // The gap after its last attempt has begun already.
            lane.Holders[index] = lane.Holders[index] with { HasBegun = false };
        }

        var armedAt = lane.Holders[index].ArmedAt;
        var due = HasStaleDue(lane, row, armedAt) ? row.TriggerTime : row.Due;
        vnode.Jobs.Put(idle.Job, row, Parked(lane, row with { Due = due, ArmedAt = armedAt }));
        return true;
    }

    /// <summary>Returns whether a holder's due time came from the clock or the gap before a step back. It would look
    /// like the job's own wait.</summary>
    private bool HasStaleDue(LaneRow lane, JobRow row, UnixMs armedAt)
    {
        // The gap may have been longer when the job got its place.
        var hasNoBackoff = row is { AttemptCount: 0, HasInheritedFailure: false };
        var isLanesWait = hasNoBackoff || row.Due <= armedAt + lane.Terms.GapMs;
        return KeepsOrder && ClockSteps.IsTakenBack(armedAt, vnode.Time) && isLanesWait;
    }

    private LanePosition? FindLastIdle(LaneRow lane, bool mayHaveBegun)
    {
        LanePosition? last = null;
        foreach (var holder in lane.Holders)
        {
            var position = holder.Position;
            var hasBegun = holder.HasBegun && !vnode.WrongTimes.MustYield(holder);
            if ((mayHaveBegun || !hasBegun) && !vnode.Jobs.IsClaimed(position.Job) && last?.Precedes(position) != false)
            {
                last = position;
            }
        }

        return last;
    }
}
