namespace TimeMachine.Core.Jobs;

/// <summary>The steps by which a debounced version replaces an earlier one.</summary>
internal static class Debouncing
{
    /// <summary>Returns whether a job's attempt is open, or is about to be claimed.</summary>
    public static bool IsUnderWay(ApplyContext vnode, JobKey key, JobRow row) =>
        vnode.Jobs.IsClaimed(key) || row is { State: JobState.Scheduled, Debounce.IsPinned: true };

    /// <summary>Called when a claim has come too late for its version. If a due, debounced version has overtaken it,
    /// the next claim will succeed.</summary>
    public static void PinIfDue(ApplyContext vnode, JobKey key, JobRow? row)
    {
        if (row is { State: JobState.Scheduled, IsParked: false, Debounce: { IsPinned: false } state }
            && row.Due <= vnode.Time + vnode.Options.ClaimLeadMs && !vnode.Jobs.IsClaimed(key))
        {
            vnode.Jobs.Put(key, row, row with { Debounce = state with { IsPinned = true } });
        }
    }

    /// <summary>Ends a command: a successor replaces each job whose claim or life has ended.</summary>
    public static void PromoteSuccessors(ApplyContext vnode)
    {
        var keys = vnode.Jobs.Succeeded;
        for (var i = 0; i < keys.Count; i++)
        {
            var key = keys[i];
            if (!vnode.Jobs.IsClaimed(key) && vnode.Jobs.Find(key) is { Successor: { } successor } old)
            {
                Replace(vnode, key, old, WithHistoryOf(old, successor));
            }
        }

        keys.Clear();
    }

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
            next = old.Route == next.Route ? WithFailuresOf(old, next) : next;
        }
        else
        {
            vnode.Output.CreatedCount++;
        }

        vnode.Wait(key, old, next);
    }

    private static JobRow WithHistoryOf(JobRow old, JobRow successor)
    {
        var isReported = old.Attempts is not [.., { Error: AttemptError.LeaseExpired or AttemptError.LeaderLost }];
        var claim = isReported ? old.LastClaim : CommandNumber.None;
        return successor with
        {
            Requests = old.Requests,
            Debounce = successor.Debounce! with { EndedClaim = claim, EndedState = old.State },
        };
    }

    /// <summary>Without this, a busy id would never back off or die. A worker's postponement concerns only the old
    /// content.</summary>
    private static JobRow WithFailuresOf(JobRow old, JobRow next)
    {
        var notBefore = old.Attempts switch
        {
            [] => old.Debounce?.NotBefore ?? default,
            [.., { Error: AttemptError.Postponed }] => default,
            _ => old.Due,
        };
        return next with
        {
            Due = next.NotBeforeTrigger(notBefore),
            FailedCount = old.FailedCount,
            TriedSince = old.TriedSince,
            Debounce = next.Debounce! with { NotBefore = notBefore },
        };
    }
}
