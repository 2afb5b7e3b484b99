using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Jobs.Lanes;

/// <summary>Fits a new version into its lane: it keeps limits that the request has not set, and keeps the order of
/// delays while the clock falls.</summary>
internal sealed class LaneWrites(ApplyContext vnode)
{
    private LaneTable Lanes => vnode.Jobs.Lanes;

    private bool KeepsOrder => !vnode.Rules.AreBefore04;

    /// <summary>Applies a create, a replacement or a debounce, and adds a warning about a likely mistake.</summary>
    public JobAnswer Apply(WriteJob write)
    {
        if (!write.Content.Lane.IsSet)
        {
            var warning = WasInLane(write) ? JobWarning.LeftLane : JobWarning.None;
            return WithWarning(write.Apply(vnode), warning);
        }

        var lane = Lanes.Find(LaneRow.KeyOf(write.Key));
        var fitted = Fit(write, lane);
        var answer = fitted.Apply(vnode);
        if (KeepsOrder && answer.IsOk && answer.Version == vnode.Number)
        {
            NoteWrite(write, answer);
        }

        var isRaised = ClockSteps.IsTakenBack(fitted.TriggerTime, write.TriggerTime);
        return WithWarning(answer, isRaised ? JobWarning.TimeWasRaised : WarningOf(write.Content, lane));
    }

    /// <summary>Returns the content with its lane's limits, for a request that names none, such as a move.</summary>
    public JobContent WithLimitsOfLane(JobKey job, JobContent content) =>
        KeepsOrder && content.Lane.IsSet && Lanes.Find(LaneRow.KeyOf(job)) is { TermsVersion.Value: > 0 } lane
            ? content with { Lane = lane.JobTerms }
            : content;

    /// <summary>Returns a trigger time that was computed from a delay. If the clock has just fallen, the time is raised
    /// so that the job does not overtake a waiting one.</summary>
    public UnixMs AfterFall(JobKey job, UnixMs triggerTime)
    {
        // The log's clock does not follow a fall of up to two minutes.
        var fallMs = vnode.Clock.Last - vnode.Time;
        return fallMs > 0 && Lanes.Find(LaneRow.KeyOf(job)) is { Terms.Concurrency: 1 } lane
            ? LastWaitBetween(lane, job, triggerTime, triggerTime + fallMs)
            : triggerTime;
    }

    private static JobWarning WarningOf(JobContent content, LaneRow? lane) => lane switch
    {
        _ when lane is null || content.KeepsLaneLimits || content.Lane == lane.Terms => JobWarning.None,
        { FixedTerms.IsSet: true } => JobWarning.LimitsAreFixed,
        _ => content.Lane == LaneTerms.Default ? JobWarning.LimitsWereReset : JobWarning.None,
    };

    private JobAnswer WithWarning(in JobAnswer answer, JobWarning warning) =>
        answer.IsOk && answer.Version == vnode.Number ? answer with { Warning = warning } : answer;

    private bool WasInLane(WriteJob write) => write is not CreateJob && Lanes.IsUsed
        && write.Key.MayHaveLane && vnode.Jobs.Find(write.Key) is { IsInLane: true };

    private WriteJob Fit(WriteJob write, LaneRow? lane)
    {
        if (write.Content.KeepsLaneLimits)
        {
            var terms = lane?.JobTerms ?? write.Content.Lane;
            write = write with { Content = write.Content with { Lane = terms, KeepsLaneLimits = false } };
        }

        return write.HasDelay ? write with { TriggerTime = TriggerTimeOf(write, lane) } : write;
    }

    /// <summary>A successor enters its lane later, but its limits apply as soon as it is written.</summary>
    private void NoteWrite(WriteJob write, in JobAnswer answer)
    {
        var lane = Lanes.Open(LaneRow.KeyOf(write.Key));
        var isEntered = lane.TermsVersion == vnode.Number;
        if (!isEntered)
        {
            var terms = write.Content.KeepsLaneLimits ? lane.JobTerms : write.Content.Lane;
            lane.SetJobTerms(terms, vnode.Number, vnode.Time);
        }

        if (isEntered && write.HasDelay)
        {
            lane.LastDelayed = new DelayedWrite(vnode.Number, answer.TriggerTime, DelayMsOf(write));
        }
    }

    /// <summary>The older rules follow the last delayed job after a step back of any size. So each job passes a wrong
    /// time on to the next.</summary>
    private UnixMs TriggerTimeOf(WriteJob write, LaneRow? lane)
    {
        var time = AfterFall(write.Key, write.TriggerTime);
        return !vnode.WrongTimes.AreConfined
            && lane is { Terms.Concurrency: 1, LastDelayed: { } last }
            && last.TriggerTime > time
            && last.DelayMs <= DelayMsOf(write)
            && vnode.Jobs.Find(write.Key)?.Version != last.Version
            ? last.TriggerTime
            : time;
    }

    private static long DelayMsOf(WriteJob write) => write.TriggerTime - write.Time;

    /// <summary>Returns the last trigger time of the other waiting jobs in a span, or its start if there is none.
    /// </summary>
    private static UnixMs LastWaitBetween(LaneRow lane, JobKey job, UnixMs from, UnixMs to)
    {
        if (lane.UnlistedCount > 0 && lane.Frontier.TriggerTime <= to)
        {
            return to;
        }

        var waiting = lane.Holders.FindAll(static holder => !holder.HasBegun).ConvertAll(static one => one.Position);
        waiting.AddRange(lane.Listed);
        foreach (var other in waiting)
        {
            if (other.Job != job && other.TriggerTime > from && other.TriggerTime <= to)
            {
                from = other.TriggerTime;
            }
        }

        return from;
    }
}
