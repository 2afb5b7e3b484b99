using System.Collections.Immutable;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Jobs.Schedules;

/// <summary>The steps by which commands create and remove the jobs of one schedule.</summary>
internal readonly struct OccurrenceJobs(ApplyContext vnode, JobKey schedule)
{
    /// <summary>The most old jobs that one finished job removes. It matters after KeepLast was lowered.</summary>
    private const int ErasedMax = 8;

    /// <summary>Records a finished job in its schedule, removes the oldest finished jobs, and wakes the schedule if it
    /// is waiting.</summary>
    public static void OnFinished(ApplyContext vnode, JobKey job, UnixMs nominal, JobState state)
    {
        if (ScheduleOf(vnode, job) is not var (key, row, name))
        {
            return;
        }

        var (jobs, finished) = (new OccurrenceJobs(vnode, key), row.Finished.RemoveAll(known => known.Name == name));
        var place = !vnode.Rules.AreBefore01 ? jobs.PlaceOf(nominal, finished) : finished.Length;
        finished = finished.Insert(place, new FinishedOccurrence(name, state));
        var excess = Math.Clamp(finished.Length - row.Definition.KeepLast, 0, ErasedMax);
        foreach (var old in finished.AsSpan(0, excess))
        {
            jobs.Erase(old.Name);
        }

        var next = state == JobState.Delivered ? new ScheduleAlerts(vnode, key).OnDelivered(row, name, nominal) : row;
        vnode.Schedules.Put(key, row, next with
        {
            Open = row.Open.Remove(name),
            Finished = finished.RemoveRange(0, excess),
            WakeAt = row.IsWaiting ? vnode.Time - ScheduleRow.LeadMs : row.WakeAt,
        });
    }

    /// <summary>Wakes a schedule that waits for a job, if its next job may now replace that one.</summary>
    public static void OnRetry(ApplyContext vnode, JobKey job)
    {
        if (ScheduleOf(vnode, job) is (var key, { IsWaiting: true, Definition.ReplacesRetries: true } row, _))
        {
            vnode.Schedules.Put(key, row, row with { WakeAt = vnode.Time - ScheduleRow.LeadMs });
        }
    }

    public JobRow? Find(string name) => vnode.Jobs.Find(OccurrenceId.KeyOf(schedule, name));

    /// <summary>Checks the jobs themselves, because a restored schedule may list a job that its backup lacked. A job
    /// that a step back has left in the future counts only during an attempt.</summary>
    public bool IsAnyOpen(ScheduleRow row) => IsAnyOpen(row.Open);

    /// <inheritdoc cref="IsAnyOpen(ScheduleRow)"/>
    public bool IsAnyOpen(ImmutableArray<string> names)
    {
        foreach (var name in names)
        {
            if (Find(name) is { IsUnfinished: true } job && (!IsLeftAhead(job) || IsClaimed(name)))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the open jobs that the job of a new time replaces: those whose last try has failed. A postponed
    /// job has not failed, and must keep its progress.</summary>
    public ImmutableArray<string> FindReplaced(ScheduleRow row)
    {
        var replaced = ImmutableArray<string>.Empty;
        foreach (var name in row.Definition.ReplacesRetries ? row.Open : [])
        {
            if (Find(name) is { IsUnfinished: true, Attempts: [.., { Error: not AttemptError.Postponed }] }
                && !IsClaimed(name))
            {
                replaced = replaced.Add(name);
            }
        }

        return replaced;
    }

    public bool IsAnyAheadAndClaimed(ScheduleRow row)
    {
        foreach (var name in row.Open)
        {
            if (IsClaimed(name) && IsLeftAhead(Find(name)!))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Returns the limit that allows no further job, or None.</summary>
    public ErrorCode LimitOf(ScheduleRow row, DatabaseTerms terms) =>
        terms.Refusal != ErrorCode.None ? terms.Refusal
        : vnode.Jobs.IsFull(schedule, row.Definition.Content, old: null) ? ErrorCode.VNodeFull
        : ErrorCode.None;

    /// <summary>Writes a job, whose id must be unused. Returns the schedule with this job among its open ones.
    /// </summary>
    public ScheduleRow Create(ScheduleRow row, string name, UnixMs nominal, UnixMs trigger, ulong salt)
    {
        var key = OccurrenceId.KeyOf(schedule, name);
        vnode.Wait(key, null, new JobRow
        {
            State = JobState.Scheduled,
            Version = vnode.Number,
            Salt = salt,
            TriggerTime = trigger,
            Due = trigger,
            CreatedAt = vnode.Time,
            Content = row.Definition.Content with { Nominal = nominal },
            RouteRevision = row.RouteRevision,
        });
        vnode.Output.CreatedCount++;
        vnode.Emit(new ScheduleEvent(ScheduleEventKind.Created, vnode.Number, key) { Nominal = nominal });
        var open = row.Open.Remove(name).Add(name);
        return row with { Open = open.Length > ScheduleRow.OpenMax ? open.RemoveAt(0) : open };
    }

    /// <summary>Removes the job that was created ahead of its time, if it is untouched. Returns the schedule as it was
    /// before that job, so that the leader plans this time again.</summary>
    public ScheduleRow Withdraw(ScheduleRow row)
    {
        if (row.Newest is not { } newest)
        {
            return row;
        }

        var key = OccurrenceId.KeyOf(schedule, newest.Name);
        if (vnode.Jobs.Find(key) is not { } job || !IsAhead(job) || job.Version != newest.Version
            || vnode.Jobs.IsClaimed(key))
        {
            return row.WithNewestSettled();
        }

        vnode.EmitDisarmed(key, job);
        vnode.Jobs.Remove(key, job);
        vnode.Emit(new ScheduleEvent(ScheduleEventKind.Withdrawn, vnode.Number, key));
        return row with
        {
            Cursor = newest.Before,
            Next = job.Content.Nominal,
            CreatedCount = row.CreatedCount - 1,
            Open = row.Open.Remove(newest.Name),
            Newest = null,
            Watch = row.Watch.Awaited == job.Content.Nominal && !row.Watch.IsOverdue ? row.Watch.Ended() : row.Watch,
        };
    }

    /// <summary>Returns whether a job is claimed, and will be due in a moment. A pause or a delete is then refused, and
    /// the router repeats it. A claimed job cannot be withdrawn, and cancelling it would lose its time.</summary>
    public bool IsAboutToSend(ScheduleRow row)
    {
        foreach (var name in row.Open)
        {
            var key = OccurrenceId.KeyOf(schedule, name);
            if (vnode.Jobs.IsClaimed(key) && vnode.Jobs.Find(key) is { } job && IsAhead(job)
                && job.TriggerTime <= vnode.Time + vnode.Options.StopWaitMs)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Cancels the open jobs that are not due yet, such as one that a client has moved. This changes the
    /// schedule's row, so the caller must have written it before.</summary>
    public void CancelAhead(ScheduleRow row)
    {
        foreach (var name in row.Open)
        {
            if (Find(name) is { } job && IsAhead(job))
            {
                Cancel(name, ScheduleEventKind.Cancelled);
            }
        }
    }

    /// <summary>Cancels a job. This changes the schedule's row, so the caller must have written it before.</summary>
    public void Cancel(string name, ScheduleEventKind kind)
    {
        // The cancel may erase this job or older ones. Its event precedes theirs.
        var (key, place) = (OccurrenceId.KeyOf(schedule, name), vnode.Output.ScheduleEvents.Count);
        if (new CancelJob { Key = key }.Apply(vnode) is { IsOk: true, Cancel: var result })
        {
            vnode.Output.ScheduleEvents.Insert(place, new ScheduleEvent(kind, vnode.Number, key) { Cancel = result });
        }
    }

    private static (JobKey Key, ScheduleRow Row, string Name)? ScheduleOf(ApplyContext vnode, JobKey job)
    {
        if (!OccurrenceId.TrySplit(job.Id, out var id, out var name))
        {
            return null;
        }

        var key = job.WithId(System.Text.Encoding.UTF8.GetBytes(id));
        return vnode.Schedules.Find(key) is { State: not ScheduleState.Deleted } row ? (key, row, name) : null;
    }

    /// <summary>Returns where a nominal time belongs among the finished jobs. The list has only names, so the search
    /// reads the jobs. A job that is gone counts as older, and so does one from before a step back.</summary>
    private int PlaceOf(UnixMs nominal, ImmutableArray<FinishedOccurrence> finished)
    {
        // Jobs usually finish in order, so the first probe is the last job.
        var (low, high) = (0, finished.Length);
        for (var probe = high - 1; low < high; probe = (low + high) / 2)
        {
            var isNewer = Find(finished[probe].Name) is { } job && job.Content.Nominal > nominal
                && !vnode.IsTakenBack(job.Content.Nominal);
            (low, high) = isNewer ? (low, probe) : (probe + 1, high);
        }

        return low;
    }

    private bool IsAhead(JobRow job) => job.State == JobState.Scheduled && job.TriggerTime > vnode.Time;

    private bool IsLeftAhead(JobRow job) => vnode.IsTakenBack(job.CreatedAt) && vnode.IsTakenBack(job.TriggerTime);

    private bool IsClaimed(string name) => vnode.Jobs.IsClaimed(OccurrenceId.KeyOf(schedule, name));

    /// <summary>Dead and unknown jobs stay for a redrive.</summary>
    private void Erase(string name)
    {
        var key = OccurrenceId.KeyOf(schedule, name);
        if (vnode.Jobs.Find(key) is { IsUnfinished: false, KeepsBody: false } job)
        {
            vnode.Jobs.Remove(key, job);
            vnode.Emit(new ScheduleEvent(ScheduleEventKind.Erased, vnode.Number, key));
        }
    }
}
