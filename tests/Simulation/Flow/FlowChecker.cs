using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Node;
using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Checkers.Jobs;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Recipients;

namespace TimeMachine.Simulation.Flow;

/// <summary>Follows the jobs of <see cref="FlowPlan"/> by their committed commands and answers. It never reads a row
/// or an effect of the product, so it does not know which jobs are parked or pinned.</summary>
/// <remarks>docs/develop/invariants.md lists the rules, which begin with <c>lane-</c> and <c>debounce-</c>.</remarks>
internal sealed class FlowChecker(JobCheckOptions options, ViolationLog violations)
{
    private readonly HashSet<RequestId> _applied = [];

    public Action<Counter> Count { get; set; } = static _ => { };

    public JobCheckOptions Options => options;

    public long NowUs => violations.NowUs;

    public LaneChecker Lanes => field ??= new LaneChecker(this);

    private DebounceChecker Debounced => field ??= new DebounceChecker(this);

    private AttemptChecker Attempts => field ??= new AttemptChecker(this);

    /// <summary>A command about a job or a lane was applied for the first time anywhere.</summary>
    public void Committed(GroupId group, Term term, CommandNumber number, KeyedCommand command, in JobAnswer answer)
    {
        if (command is ClientCommand asked && !TakesEffect(number, asked, answer))
        {
            return;
        }

        if (command is AdvanceLane)
        {
            Lanes.Advanced(command.Key.Id, command.Time);
            return;
        }

        var step = new FlowStep(group, number, command, answer, Attempts.OpenClaimOf(command.Key));
        Attempts.Committed(step, term);
        Lanes.Committed(step);
        if (FlowPlan.IsDebounced(command.Key.Id))
        {
            Debounced.Committed(step);
        }
    }

    public void Answered(JobKey key, RequestId request, in JobAnswer answer) =>
        Require(!answer.IsOk || _applied.Contains(request), "acknowledged-unapplied", $"no replica has changed {key}");

    public void SendBegan(SendRecord send) => Attempts.SendBegan(send);

    public void HandedOut(PulledJobs response)
    {
        foreach (var job in response.Jobs)
        {
            Attempts.HandedOut(job);
        }
    }

    /// <summary>Checks, long after the faults, that no job is overdue.</summary>
    public void CheckEnd()
    {
        var overdueMs = ((NowUs + (options.CommonClock?.RangeUs(0).LeastUs ?? 0)) / 1_000) - options.LivenessMs;
        Lanes.CheckEnd(overdueMs);
        Debounced.CheckEnd(overdueMs);
    }

    public void Require(bool holds, string rule, string otherwise)
    {
        if (!holds)
        {
            violations.Add(rule, otherwise);
        }
    }

    public void CountIf(bool holds, Counter counter)
    {
        if (holds)
        {
            Count(counter);
        }
    }

    /// <summary>A repeat gets the first answer. It has a version of its own only if the job was removed since.
    /// </summary>
    private bool TakesEffect(CommandNumber number, ClientCommand command, in JobAnswer answer)
    {
        if (!answer.IsOk)
        {
            return false;
        }

        var isFirst = _applied.Add(command.RequestId);
        var isWritten = answer.Version == number;
        Require(isFirst || !isWritten || answer.IsNew, "request-id", $"{command.Key} takes a request twice");
        return isFirst || isWritten;
    }
}
