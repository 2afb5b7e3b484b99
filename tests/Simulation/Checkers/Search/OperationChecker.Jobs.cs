using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Simulation.Checkers.Jobs;

namespace TimeMachine.Simulation.Checkers.Search;

/// <content>The effect of a step on each job that it handles.</content>
public sealed partial class OperationChecker
{
    /// <summary>Returns whether the action is still meant for a job, and possible in its state.</summary>
    private static bool IsWanted(OperationModel operation, JobView job, UnixMs time)
    {
        var (action, filter) = (operation.First.Spec.Action, operation.First.Spec.Filter);
        var kind = JobOracle.IsFinished(job) ? StateSet.Of(job.State) : StateSet.Unfinished;
        var isExpired = job.Content.ExpireAfterMs > 0 && time > job.TriggerTime + job.Content.ExpireAfterMs;
        var isFollowed = operation.Followed.TryGetValue(job.Key, out var moved) && moved == job.Version
            && job.TriggerTime >= filter.Due.From && job.TriggerTime < filter.Due.To;
        var isMeant = (job.Version < operation.Start || isFollowed) && !filter.PossibleStates.Intersect(kind).IsEmpty;
        return isMeant && (action, job.State) switch
        {
            (BulkAction.Delete, _) => true,
            (BulkAction.Cancel, _) => job.State is not (JobState.Delivered or JobState.Cancelled or JobState.Expired),
            (BulkAction.Run, JobState.Scheduled) => true,
            (BulkAction.Run, JobState.Retrying) => !isExpired,
            (BulkAction.Redrive, JobState.Dead or JobState.Unknown) => true,
            (BulkAction.Replay, JobState.Delivered) => !job.Content.Meta.IsEmpty,
            (BulkAction.Move, JobState.Scheduled or JobState.Retrying) => filter.States.Contains(job.State),
            _ => false,
        };
    }

    private void Handled(OperationModel operation, Step step, CoveredJob covered)
    {
        var (before, action) = (step.Before.Get(covered.Key), operation.First.Spec.Action);
        if (!operation.Owed.Remove(covered.Key, out var atStart) || operation.QuotaLeft <= 0 || operation.IsFinished)
        {
            violations.Add(Cover, $"{operation} handles {JobOracle.Describe(before)} twice, beyond its quota, after "
                + $"its end, or without a match at its start. It may handle {operation.QuotaLeft} more");
        }

        reach.Hit(Reach.CoveredAfterChange, JobOracle.IsSame(atStart, before) ? 0 : 1);
        operation.ChangedCount += covered.IsChanged ? 1 : 0;
        operation.SkippedCount += covered.IsChanged ? 0 : 1;

        // When the step ends a schedule's job, the schedule may remove an older one.
        var isErased = step.Output.ScheduleEvents.Exists(happened => happened.Kind == ScheduleEventKind.Erased
            && happened.Command == step.Number && happened.Key == covered.Key);
        var isWanted = before is not null && IsWanted(operation, before, step.Command.Time);
        var maySkip = !isWanted || isErased || (action is not (BulkAction.Cancel or BulkAction.Delete)
            && routes.MayBeGone(before!.Content.Route.ToString()));
        if (covered.IsChanged ? !isWanted : !maySkip)
        {
            violations.Add(Cover, $"{operation} {(covered.IsChanged ? "changes" : "skips")} "
                + JobOracle.Describe(before));
            return;
        }

        var after = step.After.Get(covered.Key);
        if (covered.IsChanged && after?.Version == step.Number)
        {
            Moved(RowsOf(step.Group), covered.Key, before!.Version, step.Number);
        }

        var expected = covered.IsChanged ? Changed(operation.First.Spec, step, before!) : before;
        if (!JobOracle.IsSame(isErased ? null : expected, after))
        {
            violations.Add(Cover, $"{operation} leaves {JobOracle.Describe(after)}, expected: "
                + JobOracle.Describe(expected));
        }
    }

    private void Moved(VNodeRows rows, JobKey key, CommandNumber old, CommandNumber next)
    {
        foreach (var operation in _vnodes[rows.Group].Operations)
        {
            if (operation.Owed.ContainsKey(key)
                && operation.First.Spec.Action is BulkAction.Cancel or BulkAction.Delete
                && (old < operation.Start || old == operation.Followed.GetValueOrDefault(key)))
            {
                operation.Followed[key] = next;
            }
        }
    }

    /// <summary>Passes a change to the model of the job, and returns the job as it must be afterwards.</summary>
    private JobView? Changed(OperationSpec spec, Step step, JobView job)
    {
        reach.Hit(Reach.ChangedByOperation);
        if (spec.Action == BulkAction.Delete && job.State != JobState.Claimed)
        {
            jobs.Removed(job.Key.ToString(), step.Number);
            return null;
        }

        var time = step.Command.Time;
        var renewed = job with { Version = step.Number, State = JobState.Scheduled };
        var (kind, next) = (spec.Action, job.State) switch
        {
            (_, JobState.Claimed) => (JobActionKind.Cancel, job with { IsStopped = true }),
            (BulkAction.Cancel, _) => (JobActionKind.Cancel, job with { State = JobState.Cancelled, EndedAt = time }),
            (BulkAction.Move, _) => (JobActionKind.Move, renewed with { Due = job.Due + spec.ByMs }),
            (BulkAction.Replay, _) => (JobActionKind.Replay, renewed with { Due = time, EndedAt = default }),
            (BulkAction.Run, JobState.Scheduled) => (JobActionKind.RunNow, renewed with { Due = time }),
            (BulkAction.Run, _) =>
                (JobActionKind.RunNow, job with { Due = DueAt(Math.Min(time.Value, job.Due.Value)) }),
            _ => (JobActionKind.Redrive, job with
            {
                State = job.AttemptCount == 0 ? JobState.Scheduled : JobState.Retrying,
                Due = DueAt(time.Value),
                EndedAt = default,
            }),
        };
        Report(step, kind, job, next);
        return next;

        UnixMs DueAt(long ms) => new(Math.Max(ms, job.TriggerTime.Value));
    }

    private void Report(Step step, JobActionKind kind, JobView job, JobView next)
    {
        var isCancel = kind == JobActionKind.Cancel;
        jobs.ClientCommitted(new ClientFact
        {
            Group = step.Group,
            Number = step.Number,
            Request = RequestId.None,
            Key = job.Key.ToString(),
            Kind = kind,
            IsOfOperation = true,
            IfMatch = job.Version,
            TimeMs = step.Command.Time.Value,
            TriggerMs = next.Due.Value,
            RouteRevision = step.Command.RouteRevision,
            Answer = new AnswerFact
            {
                Version = next.Version,
                IsWon = isCancel && job.State == JobState.Scheduled,
                IsStopped = isCancel && job.State is JobState.Claimed or JobState.Retrying,
            },
        });

        // Schedules use the trigger time of a job. Running a retry early does not change that time.
        var isEarlierRetry = kind == JobActionKind.RunNow && job.State == JobState.Retrying;
        if (job.Content.Nominal != default && !isCancel && !isEarlierRetry)
        {
            jobs.Schedules.JobRescheduled(job.Key.ToString(), next.Due, isRedriven: JobOracle.IsFinished(job));
        }
    }
}
