using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Core.Routing;

/// <summary>The requests of one caller, who waits for all their answers. Requests for the same job or lane form a
/// chain. It has one call in flight, because retries would change their order: a block of creates, or one request. All
/// chains are sent at once. Not thread-safe.</summary>
public sealed class JobBatch
{
    /// <summary>After this number of unanswered rounds, the rest of a batch is no longer sent to the vnode.</summary>
    private const int RoundsMax = 3;

    private readonly HashSet<VNodeId> _away = [];
    private readonly JobAnswer[] _answers;
    private readonly (int? Next, int Rounds, bool MayTakeEffect, int JoinedCount)[] _items;
    private readonly int _vnodeCount;
    private int _openCount;

    /// <summary>A batch has at least one request. <paramref name="keys"/> affects only the speed.</summary>
    public JobBatch(IReadOnlyList<KeyedCall> requests, int vnodeCount, IEqualityComparer<JobKey>? keys = null)
    {
        Requests = requests;
        _vnodeCount = vnodeCount;
        _openCount = requests.Count;
        _answers = new JobAnswer[requests.Count];
        _items = new (int?, int, bool, int)[requests.Count];
        var lanes = OrderedLanesOf(requests, keys);
        var lastOfChain = new Dictionary<JobKey, int>(requests.Count, keys);
        for (var item = 0; item < requests.Count; item++)
        {
            var job = requests[item].Key;
            var chain = lanes.Count > 0 && lanes.TryGetValue(LaneRow.KeyOf(job), out var lane) ? lane : job;
            if (lastOfChain.TryGetValue(chain, out var before))
            {
                _items[before].Next = item;
            }
            else
            {
                Firsts.Add(item);
            }

            lastOfChain[chain] = item;
        }
    }

    /// <summary>Receives all answers, in the order of the requests. It must not block.</summary>
    public required Action<JobAnswer[]> OnDone { get; init; }

    /// <summary>The cluster's feature level, which decides whether blocks may be sent.</summary>
    public FeatureLevel Level { get; init; } = FeatureLevel.Floor;

    internal ulong Id { get; set; }

    /// <summary>After this time no more requests are sent, because the caller's own timeout follows soon.</summary>
    internal MonoMs End { get; set; }

    internal IReadOnlyList<KeyedCall> Requests { get; }

    /// <summary>The items that wait for no other item.</summary>
    internal List<int> Firsts { get; } = [];

    internal bool MaySend(VNodeId vnode, MonoMs now) => now < End && !_away.Contains(vnode);

    /// <summary>Returns the call that carries an item, and as many later items of its chain as fit in a block.
    /// </summary>
    internal KeyedCall CallOf(int item, MonoMs now)
    {
        var first = Requests[item];
        var mayJoin = _items[item].Next is not null && Level >= FeatureLevel.JobBlocks
            && MaySend(ShardMap.VNodeOf(first.Key, _vnodeCount), now);
        var jobs = mayJoin ? BlockFrom(item) : null;
        _items[item].JoinedCount = jobs is { Count: > 1 } ? jobs.Count - 1 : 0;
        return jobs is { Count: > 1 } ? new CreateJobBlock { Key = first.Key, Jobs = [.. jobs] } : first;
    }

    /// <summary>Handles the router's result for an item. The caller waits for the other items anyway, so an unanswered
    /// request gets further rounds, with the same request id.</summary>
    /// <returns>The item to send now: the same one again, or a later one of its chain. Null for none.</returns>
    internal int? OnResult(int item, in JobAnswer answer, bool hasOpenTries = false)
    {
        // An open try of a block may still write the jobs that this one has refused or left out.
        if (answer.Code == ErrorCode.OutcomeUnknown || (hasOpenTries && answer.Body is BlockAnswers))
        {
            NoteOpenCall(item);
        }

        if (answer.Body is BlockAnswers block)
        {
            int? next = item;
            foreach (var ofJob in block.Answers)
            {
                next = Finish(next!.Value, ofJob);
            }

            return next;
        }

        if (answer.Code is ErrorCode.OutcomeUnknown or ErrorCode.Unavailable or ErrorCode.Overloaded)
        {
            if (++_items[item].Rounds < RoundsMax)
            {
                return item;
            }

            _away.Add(ShardMap.VNodeOf(Requests[item].Key, _vnodeCount));
        }

        return Finish(item, answer);
    }

    private List<JobRequest> BlockFrom(int item)
    {
        var jobs = new List<JobRequest>();
        var bytes = 0;
        for (int? next = item; next is { } at && CreateJobBlock.MayHold(Requests[at]); next = _items[at].Next)
        {
            var job = (JobRequest)Requests[at];
            bytes += CreateJobBlock.BytesOf(job);
            if (bytes > CommandBatch.BytesMax || jobs.Count == CreateJobBlock.JobsMax)
            {
                break;
            }

            jobs.Add(job);
        }

        return jobs;
    }

    /// <summary>Notes that each request in the last call for an item may take effect.</summary>
    private void NoteOpenCall(int item)
    {
        _items[item].MayTakeEffect = true;
        for (var left = _items[item].JoinedCount; left > 0; left--)
        {
            item = _items[item].Next!.Value;
            _items[item].MayTakeEffect = true;
        }
    }

    /// <returns>The next item of its chain; null for none.</returns>
    private int? Finish(int item, in JobAnswer answer)
    {
        var state = _items[item];

        // A refusal promises that the request had no effect and never will. The last round cannot promise that alone:
        // 1. Round 1 reaches the leader, which appends it, but the response times out: OutcomeUnknown.
        // 2. Round 2 is refused, for example with StorageFull.
        // 3. The entry of round 1 commits, and the job is sent.
        // A client that received StorageFull would rely on the job not existing. So report OutcomeUnknown.
        // See JobBatchTests.A_refusal_counts_only_if_no_earlier_round_may_take_effect.
        _answers[item] = answer.IsOk || !state.MayTakeEffect ? answer : new JobAnswer(ErrorCode.OutcomeUnknown);
        if (--_openCount == 0)
        {
            OnDone(_answers);
        }

        return state.Next;
    }

    /// <summary>A lane with several places promises no order.</summary>
    private static HashSet<JobKey> OrderedLanesOf(IReadOnlyList<KeyedCall> requests, IEqualityComparer<JobKey>? keys)
    {
        var lanes = new HashSet<JobKey>(keys);
        foreach (var request in requests)
        {
            if (request is JobRequest { Content.Lane.Concurrency: 1 })
            {
                lanes.Add(LaneRow.KeyOf(request.Key));
            }
        }

        return lanes;
    }
}
