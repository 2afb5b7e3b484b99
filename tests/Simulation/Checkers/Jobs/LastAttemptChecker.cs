using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Simulation.Checkers.Search;

namespace TimeMachine.Simulation.Checkers.Jobs;

/// <summary>Checks that a job which an outcome has finished shows the attempt of that outcome.</summary>
public static class LastAttemptChecker
{
    private const string Rule = "last-attempt";

    /// <summary>Returns the outcomes of claimed jobs that are their job's only command in an entry.</summary>
    public static List<RecordOutcome> EndingsOf(JobStateMachine before, IReadOnlyList<JobCommand> commands) =>
    [
        .. commands.OfType<KeyedCommand>().GroupBy(static command => command.Key)
            .Where(static ofJob => ofJob.Count() == 1)
            .Select(static ofJob => ofJob.Single())
            .OfType<RecordOutcome>()
            .Where(outcome => outcome is { WroteNothing: false, Outcome: not OutcomeKind.Release }
                && before.Get(outcome.Key)?.State == JobState.Claimed),
    ];

    /// <summary>Checks the job of such an outcome after the entry.</summary>
    public static void Check(RecordOutcome outcome, VNodeRows rows, ViolationLog violations)
    {
        if (rows.Machine.Get(outcome.Key) is not { } job || job.Version != outcome.Version
            || !JobOracle.IsFinished(job))
        {
            return;
        }

        if (!IsOf(outcome, job.LastAttempt))
        {
            violations.Add(Rule, $"{JobOracle.Describe(job)} shows {job.LastAttempt} after {outcome}");
        }
    }

    private static bool IsOf(RecordOutcome outcome, AttemptRecord? attempt) => attempt is { Message: null } last
        && (last.Error, last.HttpStatus, last.DurationMs) == (outcome.Error, outcome.HttpStatus, outcome.DurationMs)
        && (last.At == outcome.At || outcome.Error == AttemptError.LeaderLost)
        && (last.TraceId == outcome.TraceId || outcome.TraceId == 0)
        && (outcome.Details?.Worker is not { } worker || last.Details?.Worker == worker);
}
