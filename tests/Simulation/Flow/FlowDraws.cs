using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Workers;

namespace TimeMachine.Simulation.Flow;

/// <summary>Draws stories: series of requests about one lane or one debounced id, each with its delay.</summary>
internal sealed class FlowDraws(Draws draws)
{
    private const long YearMs = 31_536_000_000;

    private static readonly JobRequestKind[] Changes =
    [
        JobRequestKind.Cancel, JobRequestKind.Move, JobRequestKind.RunNow, JobRequestKind.GiveUp,
        JobRequestKind.Redrive, JobRequestKind.Upsert,
    ];

    private readonly List<(long AfterMs, JobRequest Request)> _story = [];
    private int _idCount;

    /// <summary>The next call reuses the list.</summary>
    /// <param name="nowMs">The time of the good clocks.</param>
    public List<(long AfterMs, JobRequest Request)> Next(long nowMs)
    {
        _story.Clear();
        switch (draws.Below(15))
        {
            case 0:
                AddLaneJobs(nowMs, count: draws.Between(12, 28));
                break;
            case < 3:
                var content = ContentOf(FlowPlan.Hooks.Key, new LaneTerms(1));
                new RefillStory(draws, _story, $"refill-{++_idCount}", content, nowMs).Add();
                break;
            case < 6:
                AddLaneJobs(nowMs, count: draws.Between(1, 4));
                break;
            case 6:
                AddBusyId(NewDebounced());
                break;
            case 7:
                AddPinnedIds();
                break;
            case < 10:
                AddDailyIds();
                break;
            default:
                AddDebouncedId();
                break;
        }

        return _story;
    }

    /// <summary>Returns more jobs than the row of a lane lists, all due at once.</summary>
    public IEnumerable<JobRequest> CalmJobs() => Enumerable.Range(0, 14).Select(_ => new JobRequest
    {
        Kind = JobRequestKind.Create,
        Key = NewKey(FlowPlan.CalmLane, "job"),
        Content = ContentOf(FlowPlan.Calm.Key, new LaneTerms(1)),
    });

    private void AddLaneJobs(long nowMs, long count)
    {
        var (lane, terms) = draws.Pick(FlowPlan.Lanes);
        var route = DrawRoute();
        var spreadMs = draws.Chance(1, 2) ? 20 : 1_500;
        for (var i = 0; i < count; i++)
        {
            var own = lane == FlowPlan.ChangingLane ? new LaneTerms(1 + draws.Index(terms.Concurrency)) : terms;
            var create = new JobRequest
            {
                Kind = JobRequestKind.Create,
                Key = NewKey(lane, "job"),
                TriggerTime = DrawTime(nowMs),
                Content = ContentOf(draws.Chance(1, 8) ? DrawRoute() : route, own),
            };
            var afterMs = draws.Between(0, spreadMs);
            _story.Add((afterMs, create));
            for (var left = draws.Chance(1, 3) ? draws.Between(1, 2) : 0; left > 0; left--)
            {
                _story.Add((afterMs + draws.Between(1, 4_000), DrawChange(create, nowMs)));
            }
        }
    }

    private JobRequest DrawChange(JobRequest create, long nowMs) => draws.Pick(Changes) switch
    {
        JobRequestKind.Upsert => create with { Kind = JobRequestKind.Upsert, TriggerTime = DrawTime(nowMs) },
        JobRequestKind.Move => new() { Kind = JobRequestKind.Move, Key = create.Key, TriggerTime = DrawTime(nowMs) },
        var kind => new() { Kind = kind, Key = create.Key },
    };

    /// <summary>The pauses are about as long as an attempt, so that requests meet each state of the job.</summary>
    private void AddDebouncedId()
    {
        var request = NewDebounced();
        var (delayMs, pauseMsMax) = draws.Chance(1, 3) ? (draws.Between(300, 1_500), 600) : (0, 250);
        request = request with { DelayMs = delayMs, WaitMaxMs = DrawWaitMax() };
        var afterMs = 0L;
        for (var left = draws.Between(2, 7); left > 0; left--)
        {
            _story.Add((afterMs, draws.Chance(1, 4) ? request with { WaitMaxMs = DrawWaitMax() } : request));
            afterMs += draws.Between(1, pauseMsMax);
            if (draws.Chance(1, 6))
            {
                var kind = draws.Chance(2, 3) ? JobRequestKind.Cancel : JobRequestKind.GiveUp;
                _story.Add((afterMs - draws.Below(pauseMsMax / 2), new() { Kind = kind, Key = request.Key }));
            }
        }
    }

    /// <summary>Requests come faster than a commit, so each claim is overtaken unless its job is pinned.</summary>
    private void AddBusyId(JobRequest request)
    {
        var everyMs = draws.Between(1, 4);
        for (var i = 0; i < 40; i++)
        {
            _story.Add((i * everyMs, request));
        }
    }

    /// <summary>Busy ids compete for one slot. Each gets a last request after its first pin has ended.</summary>
    private void AddPinnedIds()
    {
        for (var left = 4; left > 0; left--)
        {
            var request = NewDebounced() with { Key = NewKey(lane: null, "debounced") };
            request = request with { Content = ContentOf(FlowPlan.Narrow.Key, terms: default) };
            AddBusyId(request);
            _story.Add((draws.Between(1_200, 2_500), request with { DelayMs = 5_000 }));
        }
    }

    /// <summary>Like handlers that schedule their own ids, these requests are meant to arrive during an attempt.
    /// </summary>
    private void AddDailyIds()
    {
        for (var left = 8; left > 0; left--)
        {
            var request = NewDebounced();
            var next = request with { DelayMs = draws.Chance(1, 2) ? YearMs : draws.Between(500, 4_000) };
            _story.Add((0, request));
            _story.Add((draws.Between(20, 120), next));
            if (draws.Chance(1, 2))
            {
                _story.Add((draws.Between(200, 900), next));
            }
        }
    }

    private long? DrawWaitMax() => draws.Chance(1, 2) ? draws.Between(0, 1_500) : null;

    private JobRequest NewDebounced()
    {
        var (lane, terms) = draws.Chance(1, 4) ? FlowPlan.Lanes[draws.Index(2)] : default;
        return new JobRequest
        {
            Kind = JobRequestKind.Debounce,
            Key = NewKey(lane, "debounced"),
            Content = ContentOf(DrawRoute(), terms),
        };
    }

    private JobKey NewKey(string? lane, string kind) =>
        FlowPlan.KeyOf(lane is null ? $"{kind}-{++_idCount}" : $"{{{lane}}}{kind}-{++_idCount}");

    /// <summary>Some times are equal, and some are earlier than those of the jobs that already wait.</summary>
    private UnixMs DrawTime(long nowMs) =>
        new(nowMs + (draws.Chance(1, 25) ? YearMs : 200 * draws.Between(-10, 8)));

    private RouteKey DrawRoute() => draws.Below(8) switch
    {
        < 2 => FlowPlan.Pull.Key,
        2 => FlowPlan.Once.Key,
        _ => FlowPlan.Hooks.Key,
    };

    private JobContent ContentOf(RouteKey route, LaneTerms terms) => new()
    {
        Route = route,
        Lane = terms,
        Meta = new[] { (byte)(draws.Chance(1, 30) ? Work.Lasting : Work.Quick) },
        ExpireAfterMs = draws.Chance(1, 12) ? draws.Between(2_000, 6_000) : 0,
    };
}
