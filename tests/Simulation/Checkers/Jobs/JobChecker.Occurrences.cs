using TimeMachine.Core.Jobs;
using TimeMachine.Simulation.Checkers.Schedules;

namespace TimeMachine.Simulation.Checkers.Jobs;

/// <content>The changes that schedules make to their jobs.</content>
public sealed partial class JobChecker
{
    /// <summary>The checker of the schedules. It sees every command after this checker.</summary>
    public ScheduleChecker Schedules => field ??= new ScheduleChecker(this, _routes, _violations, _reach);

    /// <summary>The checker of the schedules' alerts.</summary>
    public AlertChecker Alerts => field ??= new AlertChecker(this, _violations, _reach);

    /// <summary>A change of a schedule cancelled a job.</summary>
    public void OccurrenceCancelled(string job, CommandNumber number, CancelResult result) => ClientCommitted(new()
    {
        Group = _keys[job].Group,
        Number = number,
        Request = RequestId.None,
        Key = job,
        Kind = JobActionKind.Cancel,
        TimeMs = _ages[_keys[job].Group].LastMs,
        Answer = new AnswerFact { IsWon = result == CancelResult.Won, IsStopped = result == CancelResult.Stopped },
    });

    /// <summary>A schedule removed a job. The job must be finished, and must not wait for a redrive.</summary>
    public void OccurrenceErased(string job)
    {
        var key = _keys[job];
        if (key.Row.Status is not (JobStatus.Delivered or JobStatus.Cancelled or JobStatus.Expired))
        {
            _violations.Add("schedule-keep", $"{job} was removed while it was {key.Row.Status}");
        }

        CheckFinal(key, _violations.NowUs);
        key.Row = default;
    }
}
