using TimeMachine.Core.Budgets;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Node;

/// <summary>Counts, times and answers the polls that wait on a node.</summary>
internal sealed class WaitingPolls(int pollsMax)
{
    private readonly Dictionary<ulong, LinkedListNode<Poll>> _byToken = [];
    private readonly SortedSet<(long DeadlineMs, ulong Token)> _deadlines = [];
    private readonly FairBudget<string> _budget = new();

    public MonoMs NextDeadline => _deadlines.Count > 0 ? new MonoMs(_deadlines.Min.DeadlineMs) : MonoMs.Never;

    public bool HasRoom(RouteKey route) => _budget.ShareOf(route.Database, pollsMax).HasRoom;

    public void Add(Poll poll)
    {
        _byToken.Add(poll.Token, poll.Route.Polls.AddLast(poll));
        _deadlines.Add((poll.Deadline.Value, poll.Token));
        Count(poll, change: 1);
    }

    /// <summary>Ends a poll with its jobs. Does nothing if it has ended already.</summary>
    public void Answer(ulong token, IReadOnlyList<PulledJob> jobs, NodeOutput output, bool awaitsReports = false)
    {
        if (!_byToken.Remove(token, out var entry))
        {
            Invariant.Require(jobs.Count == 0);
            return;
        }

        entry.List!.Remove(entry);
        _deadlines.Remove((entry.Value.Deadline.Value, token));
        Count(entry.Value, change: -1);
        var body = new PulledJobs(jobs)
        {
            AwaitsReceipts = entry.Value.Route.SendsReceipts,
            AwaitsReports = awaitsReports,
        };
        var answer = new JobAnswer(ErrorCode.None) { Body = body };
        output.Answers.Add(new CallAnswer(token, answer, default));
    }

    /// <summary>Ends, without jobs, the polls whose deadline is not after a time.</summary>
    public void EndThrough(MonoMs time, NodeOutput output)
    {
        while (_deadlines.Count > 0 && _deadlines.Min.DeadlineMs <= time.Value)
        {
            Answer(_deadlines.Min.Token, [], output);
        }
    }

    private void Count(Poll poll, int change)
    {
        poll.Route.WantedCount += change * poll.JobsMax;
        _budget.Add(poll.Route.Key.Database, change);
    }
}
