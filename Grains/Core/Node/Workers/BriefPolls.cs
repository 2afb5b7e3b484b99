namespace TimeMachine.Core.Node;

/// <summary>Ends the polls that only take the jobs that are due. After its shortest wait, such a poll still waits for
/// the slots that were granted until then. So a slow commit does not leave its jobs without a poll.</summary>
internal sealed class BriefPolls(WaitingPolls waiting)
{
    private readonly Queue<(Poll Poll, MonoMs Until)> _young = new();

    /// <summary>A poll ends when so many slots of its route have come back, with or without jobs.</summary>
    private readonly List<(Poll Poll, long ReturnedCount)> _ending = [];

    public MonoMs NextDeadline => _young.TryPeek(out var first) ? first.Until : MonoMs.Never;

    public void Add(Poll poll, MonoMs until) => _young.Enqueue((poll, until));

    /// <summary>Call it after the arrived jobs were handed over, and before new slots are granted.</summary>
    public void Advance(MonoMs now, NodeOutput output)
    {
        while (NextDeadline <= now)
        {
            var poll = _young.Dequeue().Poll;
            _ending.Add((poll, poll.Route.EverGrantedCount));
        }

        var keptCount = 0;
        for (var i = 0; i < _ending.Count; i++)
        {
            var (poll, returnedCount) = _ending[i];
            if (poll.Route.EverGrantedCount - poll.Route.GrantedCount < returnedCount)
            {
                _ending[keptCount++] = _ending[i];
                continue;
            }

            waiting.Answer(poll.Token, [], output);
        }

        _ending.RemoveRange(keptCount, _ending.Count - keptCount);
    }
}
