using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Replication;
using TimeMachine.Simulation.Checkers.Jobs;

namespace TimeMachine.Simulation.Checkers.Search;

/// <summary>The rules <c>operation-cover</c> and <c>operation-stuck</c>. A bulk operation handles the jobs that matched
/// at its start, each once, until its quota is used or it is stopped. Its changes go to the <see cref="JobChecker"/>,
/// whose rules then apply to them.</summary>
public sealed partial class OperationChecker(
    JobChecker jobs, RouteHistory routes, ViolationLog violations, ReachCounters reach)
{
    private const string Cover = "operation-cover";
    private readonly Dictionary<GroupId, (VNodeRows Rows, List<OperationModel> Operations)> _vnodes = [];

    /// <summary>Returns the rows of a vnode.</summary>
    public VNodeRows RowsOf(GroupId group) =>
        (_vnodes.TryGetValue(group, out var vnode) ? vnode : _vnodes[group] = (new VNodeRows(group), [])).Rows;

    /// <summary>A command was applied for the first time anywhere. The rows do not include its entry yet.</summary>
    public void Committed(VNodeRows rows, IReadOnlyList<JobCommand> commands, int position, ApplyOutput output)
    {
        var answer = output.Answers[position].Answer;
        if (commands[position] is RescheduleJob move && answer.IsOk
            && _vnodes[rows.Group].Operations.Exists(known => !known.IsFinished && known.Owed.ContainsKey(move.Key))
            && answer.Version == CommandNumber.At(rows.Machine.Numbered + 1, position))
        {
            Moved(rows, move.Key, rows.StateAfter(commands, position).Get(move.Key)!.Version, answer.Version);
        }

        if (commands[position] is ForgetLeftovers forget)
        {
            _vnodes[rows.Group].Operations
                .RemoveAll(known => known.IsFinished && forget.Operations.Contains(known.Start));
        }

        if (commands[position] is not (PutOperation or AdvanceOperation or AdvanceFinishedFloor) || !answer.IsOk)
        {
            return;
        }

        var (operations, number) = (_vnodes[rows.Group].Operations, CommandNumber.At(answer.Offset, position));
        var after = rows.StateAfter(commands, position + 1);
        if (after.Applied != rows.Machine.Applied + 1)
        {
            violations.Add("checkpoint-index", $"the checkpoint of group {rows.Group} at {rows.Machine.Applied} is at "
                + $"{after.Applied} after one more entry");
            return;
        }

        if (commands[position] is PutOperation put)
        {
            var operation = operations.Find(known => known.First.Spec.Id == put.Spec.Id);
            reach.Hit(Reach.OperationRepeated, operation is not null && !put.IsStop ? 1 : 0);
            if (operation is null)
            {
                var owed = rows.JobsAfter(commands, position).Where(job => JobOracle.Matches(put.Spec.Filter, job));
                operation = new OperationModel(rows.Group, number, put) { Owed = owed.ToDictionary(job => job.Key) };
                operations.Add(operation);
            }

            Started(operation, put, answer.IsNew != (operation.Start == number));
            CheckProgress(operation, after);
        }
        else if (commands[position] is AdvanceOperation advance)
        {
            var operation = operations.Single(known => known.Start == advance.Operation);
            var step = new Step(rows.Group, number, advance, rows.StateAfter(commands, position), after, output);
            var covered = output.Covered.FindAll(job => job.Operation == operation.Start);
            covered.ForEach(job => Handled(operation, step, job));
            CheckOthers(operation, step, rows, covered);
            CheckProgress(operation, after);
        }
        else
        {
            var old = rows.JobsAfter(commands, position).Where(job => VNodeRows.MayBeOver(job, after.PurgeFilter));
            old.Where(job => after.Get(job.Key) is null).ToList().ForEach(job => Lapsed(operations, job, number));
        }
    }

    /// <summary>Checks, long after the faults and the last start, that all operations have ended.</summary>
    public void CheckEnd()
    {
        foreach (var (rows, _) in _vnodes.Values)
        {
            foreach (var row in rows.Machine.AllOperations.Where(row => row.NeedsSteps || !row.IsFinished))
            {
                violations.Add("operation-stuck", $"group {rows.Group} has not ended {row}");
            }
        }
    }

    private void Started(OperationModel operation, PutOperation put, bool isAnswerWrong)
    {
        if (isAnswerWrong)
        {
            violations.Add(Cover, $"{operation} is started twice, or not at all");
        }

        var isStopped = put.IsStop && !operation.IsFinished;
        reach.Hit(Reach.OperationStopped, isStopped && operation.ChangedCount > 0 ? 1 : 0);
        operation.IsStopped |= isStopped;
    }

    private void Lapsed(List<OperationModel> operations, JobView job, CommandNumber number)
    {
        var key = job.Key;
        reach.Hit(Reach.RetentionEnded);
        jobs.Lapsed(key.ToString(), job.State, number);
        operations.FindAll(known => known.Owed.ContainsKey(key)).ForEach(known => known.Lapsed.Add(key));
    }

    /// <summary>A step changes only the jobs that it reports, and those that a schedule creates or removes in reaction.
    /// </summary>
    private void CheckOthers(OperationModel operation, Step step, VNodeRows rows, List<CoveredJob> covered)
    {
        var reported = step.Output.ScheduleEvents.Where(happened => happened.Command == step.Number)
            .Select(happened => happened.Key).Concat(covered.Select(job => job.Key)).ToHashSet();
        var before = rows.JobsOf(step.Before).ToDictionary(job => job.Key);
        var changed = rows.JobsOf(step.After)
            .Where(job => !before.Remove(job.Key, out var old) || !JobOracle.IsSame(old, job)).ToList();
        foreach (var key in changed.Select(job => job.Key).Concat(before.Keys).Except(reported))
        {
            violations.Add(Cover, $"{operation} changes {key} without reporting it");
        }
    }

    /// <summary>The stored progress is true, and an operation finishes only when it owes nothing.</summary>
    private void CheckProgress(OperationModel operation, JobStateMachine after)
    {
        var row = after.AllOperations.Single(row => row.Start == operation.Start);
        if ((row.ChangedCount, row.SkippedCount, row.IsStopped)
            != (operation.ChangedCount, operation.SkippedCount, operation.IsStopped))
        {
            violations.Add(Cover, $"{operation} has changed {operation.ChangedCount} jobs and skipped "
                + $"{operation.SkippedCount}, but reports {row}");
        }

        if (operation.IsFinished || !row.IsFinished)
        {
            return;
        }

        operation.IsFinished = true;
        var missed = operation.Owed.Values.FirstOrDefault(job => !operation.Lapsed.Contains(job.Key));
        reach.Hit(Reach.OperationLimited, missed is not null && !operation.IsStopped ? 1 : 0);
        if (missed is not null && operation.QuotaLeft > 0)
        {
            violations.Add(Cover, $"{operation} has finished without {JobOracle.Describe(missed)}");
        }
    }

    /// <summary>An applied step, the states around it, and the output of its whole entry.</summary>
    private sealed record Step(
        GroupId Group,
        CommandNumber Number,
        AdvanceOperation Command,
        JobStateMachine Before,
        JobStateMachine After,
        ApplyOutput Output);
}
