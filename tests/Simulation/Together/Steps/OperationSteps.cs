using TimeMachine.Grains.Interfaces;
using TimeMachine.Simulation.Front;
using TimeMachine.Simulation.Kernel;

namespace TimeMachine.Simulation.Together;

/// <summary>Runs bulk operations between two lists, which tell what they did. Checks the rule <c>together-bulk</c>: an
/// operation changes the jobs that it covers and no others, and counts them correctly.</summary>
internal sealed class OperationSteps(Shop shop)
{
    private static readonly Counter Judged = Counter.Judged("together-bulk");

    private Ledger Ledger => shop.Ledger;

    private Draws Draws => shop.Draws;

    public Task MoveAsync() =>
        RescheduleAsync(JobOperation.BulkMove, new() { Action = BulkKind.Move, ByMs = 1_000 * Draws.Between(1, 5) });

    public Task RunAsync() => RescheduleAsync(JobOperation.BulkRun, new() { Action = BulkKind.Run });

    public Task RedriveAsync() => ReviveAsync(BulkKind.Redrive, ChangeSteps.IsGivenUp);

    public Task ReplayAsync() =>
        ReviveAsync(BulkKind.Replay, static job => job is { State: JobStatus.Succeeded, Meta.IsEmpty: false });

    public async Task CancelAsync()
    {
        await shop.ReadAllAsync();
        await RemoveAsync(BulkKind.Cancel);
    }

    /// <summary>Cancels or deletes some unfinished jobs of the last list, and others that match.</summary>
    /// <returns>The unfinished jobs that it has removed, each as that list shows it.</returns>
    public async Task<List<(Promise Promise, Job Before)>> RemoveAsync(BulkKind action)
    {
        var selector = DrawSelector(static job => !Ledger.IsFinished(job));
        var states = action == BulkKind.Delete ? [JobStatus.Scheduled, JobStatus.Retrying] : selector.States;
        if (await StartAsync(new BulkSpec { Action = action, Selector = selector with { States = states } })
            is not var (_, request, after))
        {
            return [];
        }

        var removed = new List<(Promise Promise, Job Before)>();
        var covered = new List<Promise>();
        foreach (var before in shop.Listed.Where(static job => !Ledger.IsFinished(job)))
        {
            var promise = Ledger.Current[before.Id];
            var job = after.GetValueOrDefault(before.Id);
            var isCovered = Covers(selector, promise);
            var earlier = Ledger.Of(before.Id).FindLast(each => each.Version == before.Version)!;
            if (before.Successor is not null && isCovered != Covers(selector, earlier))
            {
                NoteOneVersionRemoved(isCovered ? promise : earlier, earlier, job, request);
                continue;
            }

            var isRemoved = job is null or { State: JobStatus.Cancelled } or { IsStopped: true }
                || Ledger.NewestVersion(job) != promise.Version;
            var mayBeCovered = isCovered || promise.IsCancelled;
            Require(mayBeCovered || !isRemoved, $"{action} has changed {promise}, which it does not cover");
            Require(!isCovered || isRemoved || Ledger.IsFinished(job!), $"{action} has missed {promise}");
            covered.AddRange(isCovered && before.Successor is null ? [promise] : []);
            if (isRemoved && !promise.IsCancelled)
            {
                NoteRemoved(promise, job, request);
                removed.Add((promise, before));
            }
        }

        Ledger.BulkCancels.Add((request, covered));
        shop.Compare(after);
        return removed;
    }

    private static bool Covers(JobSelector selector, Promise promise) =>
        promise.Id.StartsWith(selector.IdPrefix ?? "", StringComparison.Ordinal)
        && (selector.Route is null || selector.Route == promise.Work.Spec.Route)
        && (selector.Tags is null || selector.Tags[Tenant.TagName] == Tenant.TagOf(promise.Work.Spec));

    private void NoteRemoved(Promise promise, Job? after, Period request)
    {
        shop.Count(after is null ? JobOperation.BulkDelete : JobOperation.BulkCancel, promise.Work);
        if (after is null)
        {
            Ledger.Remove(promise.Id, request);
        }
        else
        {
            Ledger.Cancel(promise.Id, request, after.AttemptCount);
        }
    }

    /// <summary>The tags have selected either a successor or the version before it. The other one goes on.</summary>
    private void NoteOneVersionRemoved(Promise covered, Promise earlier, Job? after, Period request)
    {
        var isEarlierShown = after is not null && Ledger.NewestVersion(after) == earlier.Version;
        if (covered == earlier)
        {
            earlier.IsCancelled = true;
        }
        else if (isEarlierShown)
        {
            Ledger.DropSuccessor(earlier, request);
        }
        else if (after is null or { State: JobStatus.Cancelled } or { IsStopped: true })
        {
            // The successor had replaced the earlier version by then.
            NoteRemoved(covered, after, request);
        }
        else
        {
            Require(Ledger.IsFinished(after), $"the operation has missed the successor {covered}");
        }
    }

    private async Task RescheduleAsync(JobOperation operation, BulkSpec spec)
    {
        await shop.ReadAllAsync();
        var selector = DrawSelector(static job => !Ledger.IsFinished(job));
        if (await StartAsync(spec with { Selector = selector }) is not var (_, request, after))
        {
            return;
        }

        foreach (var before in shop.Listed)
        {
            var old = Ledger.Current[before.Id];
            if (after.GetValueOrDefault(before.Id) is not { } job || Ledger.NewestVersion(job) <= old.Version)
            {
                // A run keeps the version of a job that was sent before.
                if (spec.Action == BulkKind.Run && before.State == JobStatus.Retrying && Covers(selector, old))
                {
                    shop.Count(operation, old.Work);
                }

                continue;
            }

            var triggerTimeMs = job.Successor?.TriggerTimeMs ?? job.TriggerTimeMs;
            var movedMs = triggerTimeMs - old.Position.TriggerTimeMs;
            Require(Covers(selector, old), $"{spec.Action} has changed {old}, which it does not cover");
            Require(old.Work.Lane is null || movedMs == spec.ByMs, $"{spec.Action} has moved {old} by {movedMs} ms");
            shop.Count(operation, old.Work);
            var position = old.Position.At(triggerTimeMs);
            var moved = new Promise(old.Id, Ledger.NewestVersion(job), old.Work, position, request);
            Ledger.Replace(moved, earlierAttempts: before.Successor is null ? 0 : null);
        }

        shop.Compare(after);
    }

    /// <summary>Jobs go on finishing, so the selector ends before the list begins.</summary>
    private async Task ReviveAsync(BulkKind action, Func<Job, bool> isRevivable)
    {
        shop.Timeline.ClockHoldCount++;
        var untilMs = shop.Timeline.WallMsMin - 1_000;
        await shop.ReadAllAsync();
        var selector = DrawSelector(isRevivable) with { FinishedToMs = untilMs };
        var result = await StartAsync(new BulkSpec { Action = action, Selector = selector });
        shop.Timeline.ClockHoldCount--;
        if (result is not var (done, request, after))
        {
            return;
        }

        var covered = shop.Listed.FindAll(
            job => isRevivable(job) && job.FinishedAtMs < untilMs && Covers(selector, Ledger.Current[job.Id]));
        var revived = covered.FindAll(job => after.GetValueOrDefault(job.Id) is { } now
            && (!Ledger.IsFinished(now) || now.Version != job.Version || now.AttemptCount > job.AttemptCount));

        // The late outcome of an unknown job can still make it delivered.
        var missed = covered.Except(revived).FirstOrDefault(static job => job.State != JobStatus.Unknown);
        Require(missed is null, $"{action} has missed {missed?.Id}");
        Require(done.ChangedCount == revived.Count, $"{action} counts {done.ChangedCount} of {revived.Count} jobs");
        var number = shop.NextRequest();
        foreach (var before in revived)
        {
            if (action == BulkKind.Redrive)
            {
                var old = Ledger.Current[before.Id];
                new ChangeSteps(shop).Revive(JobOperation.BulkRedrive, old, before, before.Version, request);
            }
            else
            {
                NoteReplayed(after[before.Id], number, request);
            }
        }

        shop.Compare(after);
    }

    private void NoteReplayed(Job job, int number, Period request)
    {
        var old = Ledger.Current[job.Id];
        var attempts = Ledger.Arrivals.Where(each => each.Id == old.Id && each.Version == old.Version && each.HasBegun);
        var position = new Position(job.TriggerTimeMs, number) { OldFence = attempts.LastOrDefault()?.Fence };
        shop.Count(JobOperation.BulkReplay, old.Work);
        old.Work.Lane?.Note(LimitChangeKind.Kept, request);
        Ledger.End(old.Id, request, attemptCount: null);
        Ledger.Add(new Promise(old.Id, job.Version, old.Work, position, request));
    }

    /// <summary>Draws a selector that covers a suitable job, if there is one. It never covers a notification.
    /// </summary>
    private JobSelector DrawSelector(Func<Job, bool> isSuitable)
    {
        var suitable = shop.Listed.Where(isSuitable).Select(job => Ledger.Current[job.Id].Work).ToList();

        // The schedule has few jobs, so it is preferred now and then.
        var isOfSchedule = suitable.Count == 0 || (suitable.Contains(shop.Schedule.Work) && Draws.Chance(1, 3));
        var work = isOfSchedule ? shop.Schedule.Work : Draws.Pick(suitable);
        var selector = new JobSelector
        {
            Collection = shop.Tenant.Orders.Collection,
            Route = Draws.Chance(1, 4) ? work.Spec.Route : null,
        };
        var prefix = work.Has(JobOption.Schedule) ? ShopSchedule.IdPrefix : WorkDraws.PlainIdPrefix;
        return work.Spec.Tags is not null && Draws.Chance(1, 2)
            ? selector with { Tags = work.Spec.Tags }
            : selector with { IdPrefix = work.Lane?.IdPrefix ?? prefix };
    }

    /// <returns>The finished operation and the list after it; null if it was refused for now.</returns>
    private async Task<(BulkOperation Done, Period Request, Dictionary<string, Job> After)?> StartAsync(BulkSpec spec)
    {
        var askedUs = shop.NowUs;
        if (await new BulkSteps(shop.Tenant).RunAsync(spec, [Draws.Pick(shop.Tenant.Cluster.Doors)]) is not { } done)
        {
            return null;
        }

        var request = shop.Since(askedUs);
        var selector = spec.Selector;
        var filter = $"{selector.IdPrefix} {selector.Route} {selector.Tags?[Tenant.TagName]}";
        shop.Tenant.Trace($"bulk {spec.Action} of {filter} at {request} has changed {done.ChangedCount} jobs");
        shop.World.Count(Judged);
        return (done, request, await shop.ListAsync());
    }

    private void Require(bool holds, string otherwise) => shop.Tenant.Require(holds, "together-bulk", otherwise);
}
