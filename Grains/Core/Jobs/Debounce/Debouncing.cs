namespace TimeMachine.Core.Jobs;

/// <summary>The steps by which a debounced version replaces an earlier one.</summary>
/// <remarks>An unfinished version goes on until its successor is due. The row stays at the due time of the earlier
/// version, so the successor needs no timer: the end of each claim and the start of the next one call
/// <see cref="TakesOver"/>.</remarks>
internal static class Debouncing
{
    /// <summary>Returns whether a job's attempt is open, or is about to be claimed.</summary>
    public static bool IsUnderWay(ApplyContext vnode, JobKey key, JobRow row) =>
        vnode.Jobs.IsClaimed(key) || Pins.IsPinned(vnode, row);

    /// <summary>Returns whether a successor replaces a version that is not claimed. It always replaces a finished
    /// version. It replaces an unfinished one that has no attempt before the successor is due, unless the successor
    /// would expire unsent.</summary>
    public static bool TakesOver(ApplyContext vnode, JobRow old, JobRow successor)
    {
        if (vnode.Rules.AreBefore04 || !old.IsUnfinished)
        {
            return true;
        }

        var isDue = successor.TriggerTime <= UnixMs.Max(old.Due, vnode.Time);
        var sentAt = UnixMs.Max(successor.NotBeforeTrigger(BackoffEndOf(vnode, old)), vnode.Time);
        return isDue && (successor.ExpiresAt == default || sentAt <= successor.ExpiresAt);
    }

    /// <summary>Returns whether a waiting version gives way to its successor instead of being claimed.</summary>
    public static bool GivesWay(ApplyContext vnode, JobRow row) =>
        !vnode.Rules.AreBefore04
        && row.Successor is { } successor
        && !Pins.IsPinned(vnode, row)
        && (TakesOver(vnode, row, successor) || (Pins.IsLeftOver(vnode, row) && !vnode.IsExpired(successor)));

    /// <summary>Returns the state that a report shows for a job whose claim has just ended. A version that its
    /// successor replaces is not retried, so the job is then scheduled.</summary>
    public static JobState ReportedState(ApplyContext vnode, JobKey key, JobRow before, JobState state)
    {
        var isReplaced = !vnode.Rules.AreBefore04
            && before.Successor is { } successor
            && vnode.Jobs.Find(key) is { IsUnfinished: true } waiting
            && TakesOver(vnode, waiting, successor);
        return isReplaced ? JobState.Scheduled : state;
    }

    /// <summary>Ends a command: decides between each version whose claim or life has ended and its successor.</summary>
    public static void PromoteSuccessors(ApplyContext vnode)
    {
        var keys = vnode.Jobs.Succeeded;
        for (var i = 0; i < keys.Count; i++)
        {
            var key = keys[i];
            if (vnode.Jobs.IsClaimed(key) || vnode.Jobs.Find(key) is not { Successor: { } successor } old)
            {
                continue;
            }

            if (TakesOver(vnode, old, successor))
            {
                Replace(vnode, key, old, Promoted(vnode, old));
            }
            else
            {
                // This also indexes the tags of a successor that an older release has stored.
                vnode.Jobs.Put(key, old, Pins.Unpinned(old));
            }
        }

        keys.Clear();
    }

    /// <summary>Replaces a version that <see cref="GivesWay"/> by its successor.</summary>
    public static void GiveWay(ApplyContext vnode, JobKey key, JobRow old) =>
        Replace(vnode, key, old, WithPinCountOf(old, Promoted(vnode, old)));

    /// <summary>Writes a debounced version over a job that is not claimed.</summary>
    public static void Replace(ApplyContext vnode, JobKey key, JobRow? old, JobRow next)
    {
        if (next.Debounce!.EndedClaim == CommandNumber.None && old?.Debounce is { } earlier)
        {
            var state = next.Debounce with { EndedClaim = earlier.EndedClaim, EndedState = earlier.EndedState };
            next = next with { Debounce = state };
        }

        if (old is { IsUnfinished: true })
        {
            vnode.EmitDisarmed(key, old);
            if (old.Route == next.Route)
            {
                next = WithFailuresOf(vnode, old, next);
            }
        }
        else
        {
            vnode.Output.CreatedCount++;
        }

        if (!vnode.Rules.AreBefore04 && old?.Route == next.Route && LastFailureOf(old) is { } failure)
        {
            next = next with { Attempts = [failure with { Number = AttemptRecord.InheritedNumber }] };
        }

        vnode.Wait(key, old, next);
    }

    /// <summary>Returns a new version that inherits the pin count of the version that it replaces.</summary>
    public static JobRow WithPinCountOf(JobRow? old, JobRow next) =>
        old is { State: JobState.Scheduled, Debounce: { PinCount: > 0 } earlier }
            ? next with { Debounce = next.Debounce! with { PinCount = earlier.PinCount } }
            : next;

    /// <summary>Returns a version's successor as the job's row.</summary>
    private static JobRow Promoted(ApplyContext vnode, JobRow old)
    {
        var isReported = old.Attempts is not [.., { Error: AttemptError.LeaseExpired or AttemptError.LeaderLost }];
        var state = (old.Successor!.Debounce ?? DebounceState.None) with
        {
            EndedClaim = isReported ? old.LastClaim : CommandNumber.None,
            EndedState = old.State,
        };
        if (!vnode.Rules.AreBefore04 && old.IsUnfinished)
        {
            // A claim is not an attempt, so the requests of a version that is still scheduled are unsent.
            if (old.State == JobState.Scheduled)
            {
                state = state.WithWaitOf(old.Debounce);
            }

            state = state with { EndedState = JobState.Scheduled };
        }

        return old.Successor with { Requests = old.Requests, Debounce = state };
    }

    /// <summary>Without this, a busy id would never back off or die.</summary>
    private static JobRow WithFailuresOf(ApplyContext vnode, JobRow old, JobRow next) => next with
    {
        Due = next.NotBeforeTrigger(BackoffEndOf(vnode, old)),
        ArmedAt = old.ArmedAt,
        FailedCount = old.FailedCount,
        TriedSince = old.TriedSince,
        Debounce = next.Debounce! with { NotBefore = BackoffEndOf(vnode, old) },
    };

    /// <summary>A worker's postponement concerns only the old content, and a redrive has ended the backoff.</summary>
    private static UnixMs BackoffEndOf(ApplyContext vnode, JobRow old) => old switch
    {
        { HasOwnAttempts: false } => old.Debounce?.NotBefore ?? default,
        { Attempts: [.., { Error: AttemptError.Postponed }] } => default,
        { FailedCount: 0, LastClaim.Value: 0 } when !vnode.Rules.AreBefore04 => default,
        _ => old.Due,
    };

    private static AttemptRecord? LastFailureOf(JobRow old) => old switch
    {
        { IsUnfinished: true, Attempts: [.., { Error: AttemptError.Postponed }] } => null,
        { Attempts: [.., var last] } when JobRow.KeepsAttempts(old.State) => last,
        _ => null,
    };
}
