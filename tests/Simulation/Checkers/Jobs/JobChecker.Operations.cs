using TimeMachine.Core.Jobs;
using TimeMachine.Simulation.Checkers.Linearizability;
using TimeMachine.Simulation.Checkers.Search;

namespace TimeMachine.Simulation.Checkers.Jobs;

/// <content>Jobs that are removed by a bulk operation or at the end of their retention.</content>
public sealed partial class JobChecker
{
    /// <summary>Requests that were applied again after their job was removed. Their clients cannot tell which answer
    /// they got, so the job's history has each application with the answer from the log.</summary>
    private readonly HashSet<RequestId> _forgotten = [];

    /// <summary>The checker of bulk operations. It sees every command after this checker.</summary>
    public OperationChecker Operations => field ??= new OperationChecker(this, _routes, _violations, _reach);

    /// <summary>The checker of searches and counts.</summary>
    public SearchChecker Searches => field ??= new SearchChecker(_violations, _reach);

    /// <summary>The retention of a job has ended. The rule is <c>dead-lapsed</c>.</summary>
    public void Lapsed(string job, JobState state, CommandNumber number)
    {
        if (_options.KeepsDead && state is JobState.Dead or JobState.Unknown)
        {
            _violations.Add("dead-lapsed", $"{job} was {state}, and is gone although it had no retention");
        }

        Removed(job, number);
    }

    /// <summary>A command removed a job. A finished job gets its final checks now.</summary>
    public void Removed(string job, CommandNumber number)
    {
        var key = _keys[job];
        if (key.Row.IsFinished)
        {
            CheckFinal(key, _violations.NowUs);
        }

        Step(key, new JobAction { Kind = JobActionKind.Remove, Number = number });
        key.RemovedAt = number;
    }

    private void ForgetIfRemoved(KeyRecord key, RequestId request)
    {
        if (request == RequestId.None || !_requests.TryGetValue(request, out var record)
            || record.First.Number > key.RemovedAt)
        {
            return;
        }

        _requests.Remove(request);
        if (_forgotten.Add(request))
        {
            key.System.Add(
                new TimedAction(ActionOf(record.First), record.AppendedUs, record.AppliedUs, MayBeLost: false));
        }
    }
}
