using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Node;

/// <summary>Counts, times and answers the polls that wait on a node.</summary>
internal sealed class WaitingPolls(int pollsMax)
{
    private readonly Dictionary<ulong, LinkedListNode<Poll>> _byToken = [];
    private readonly SortedSet<(long DeadlineMs, ulong Token)> _deadlines = [];
    private readonly Dictionary<string, int> _countOfDatabase = [];

    public MonoMs NextDeadline => _deadlines.Count > 0 ? new MonoMs(_deadlines.Min.DeadlineMs) : MonoMs.Never;

    /// <summary>A database may have as many polls as are still free, so it never takes all of them.</summary>
    public bool HasRoom(RouteKey route) =>
        _countOfDatabase.GetValueOrDefault(route.Database) < pollsMax - _byToken.Count;

    public void Add(Poll poll)
    {
        _byToken.Add(poll.Token, poll.Route.Polls.AddLast(poll));
        _deadlines.Add((poll.Deadline.Value, poll.Token));
        Count(poll, change: 1);
    }

    /// <summary>Ends a poll with its jobs. Does nothing if it has ended already.</summary>
    public void Answer(ulong token, IReadOnlyList<PulledJob> jobs, NodeOutput output)
    {
        if (!_byToken.Remove(token, out var entry))
        {
            Invariant.Require(jobs.Count == 0);
            return;
        }

        entry.List!.Remove(entry);
        _deadlines.Remove((entry.Value.Deadline.Value, token));
        Count(entry.Value, change: -1);
        var body = new PulledJobs(jobs) { AwaitsReceipts = entry.Value.Route.SendsReceipts };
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
        var database = poll.Route.Key.Database;
        poll.Route.WantedCount += change * poll.JobsMax;
        if ((_countOfDatabase[database] = _countOfDatabase.GetValueOrDefault(database) + change) == 0)
        {
            _countOfDatabase.Remove(database);
        }
    }
}
