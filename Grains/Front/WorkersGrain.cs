using System.Collections.Immutable;
using Orleans.Concurrency;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Routing;
using TimeMachine.Grains.Activities;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Validates the calls of a database's workers. Polls wait on this node, and leases go to their vnodes.
/// </summary>
[StatelessWorker(maxLocalWorkers: 4)]
[Reentrant]
internal sealed class WorkersGrain(
    IPolls polls, IVNodes vnodes, WorkerRoster roster, NodeServiceOptions options, TimeProvider time)
    : Grain, IWorkersGrain
{
    private const int DetailsProtocol = 2;

    /// <summary>The grain's key. Code that uses the class without Orleans sets it.</summary>
    public string Database { get => field ??= this.GetPrimaryKeyString(); init; }

    public async Task<PullReply> PullAsync(string route, PullSpec pull, CancellationToken cancellationToken = default)
    {
        if ((NameErrorOf(route) ?? WorkerRules.Check(pull)) is { } error)
        {
            return new PullReply { Error = error };
        }

        var key = RouteKey.Of(Database, route);
        var begunAt = time.GetTimestamp();
        if (!polls.IsPullRoute(key) && !await vnodes.ConfirmRoutesAsync())
        {
            return new PullReply { Error = Replies.ErrorOf(ErrorCode.Unavailable) };
        }

        var routeWaitMs = (long)time.GetElapsedTime(begunAt).TotalMilliseconds;
        NoteWorker(key, pull.Worker, pull.WorkerVersion, pull.Client, isBusy: false);
        var poll = new PollRequest(key, pull.JobsMax, pull.WaitMs) { SendsReceipts = pull.SendsReceipts };
        var result = await polls.PullAsync(poll, cancellationToken);
        if (result.Answer.Body is not PulledJobs pulled)
        {
            return new PullReply { Error = ErrorOf(result.Answer.Code, key) };
        }

        var leased = pulled.Jobs.Select(job => LeaseMapper.JobOf(job, options.Webhooks.Cluster)).ToImmutableArray();
        var reply = new PullReply
        {
            Jobs = leased,
            AwaitsReceipts = pulled.AwaitsReceipts,
            AwaitsReports = pulled.AwaitsReports,
            WaitedMs = routeWaitMs + result.WaitedMs,
            Protocol = DetailsProtocol,
            AcceptsTraceIds = true,
        };
        var isTooLate = cancellationToken.IsCancellationRequested || reply.IsStale(time.GetElapsedTime(begunAt));
        if (!isTooLate || leased.IsEmpty)
        {
            return reply;
        }

        await SettleAsync(route, [.. leased.Select(static job => new Settlement(job.Lease, WorkOutcome.Release))]);
        return new PullReply();
    }

    public async Task<LeasesReply> ExtendAsync(string route, ExtendSpec extend)
    {
        if (ErrorOf(route, WorkerRules.Check(extend), extend?.Leases, out var leases) is { } error)
        {
            return new LeasesReply { Error = error };
        }

        var calls = LeaseMapper.CallsOf(extend!, leases);

        // These calls bypass the queue of writes: a flood of creates must not make leases lapse.
        NoteWorker(leases[0].Lease.Route, extend!.Worker, extend.WorkerVersion, extend.Client, isBusy: null);
        var answers = calls.ConvertAll(call => vnodes.AskAsync(ShardMap.VNodeOf(call.Key, vnodes.Count), call));
        await ExtendWait.ForAsync(answers, extend.IsReceipt, time);
        var results = ImmutableArray.CreateBuilder<LeaseResult>(answers.Count);
        foreach (var answer in answers)
        {
            results.Add(answer.IsCompleted ? LeaseMapper.ResultOf(await answer) : new(LeaseState.Unavailable));
        }

        return new LeasesReply { Results = results.MoveToImmutable() };
    }

    public async Task<LeasesReply> SettleAsync(string route, ImmutableArray<Settlement> jobs)
    {
        var invalid = WorkerRules.Check(jobs);
        if (ErrorOf(route, invalid, invalid is null ? jobs.Select(static job => job.Lease) : null, out var leases)
            is { } error)
        {
            return new LeasesReply { Error = error };
        }

        var calls = jobs.Zip(leases, LeaseMapper.CallOf).ToList();
        if (!vnodes.MayBegin(Database, jobs.Length, bytes: 0, out var retryAfterMs))
        {
            return new LeasesReply { Error = Replies.Overloaded(retryAfterMs) };
        }

        var answers = await vnodes.AskAllAsync([.. calls]);
        return new LeasesReply { Results = [.. answers.Select(static answer => LeaseMapper.ResultOf(answer))] };
    }

    private static ErrorReply ErrorOf(ErrorCode refusal, RouteKey route) => refusal switch
    {
        ErrorCode.RouteNotFound => Replies.NoRoute(route.Database, route.Id),
        ErrorCode.InvalidRequest => InvalidField.Because("id", "names a route that sends webhooks, not a pull route"),
        ErrorCode.Overloaded =>
            Replies.ErrorOf(refusal) with { Message = "Too many pulls of this database wait on the node." },
        _ => Replies.ErrorOf(refusal),
    };

    private ErrorReply? ErrorOf(
        string route, ErrorReply? invalid, IEnumerable<string>? texts, out List<(JobKey Key, LeaseId Lease)> leases)
    {
        leases = [];
        if ((NameErrorOf(route) ?? invalid) is { } error)
        {
            return error;
        }

        var key = RouteKey.Of(Database, route);
        foreach (var text in texts!)
        {
            if (LeaseMapper.Read(text, key) is not { } lease)
            {
                return InvalidField.Because("lease", $"number {leases.Count + 1} is not one that a pull has returned");
            }

            leases.Add(lease);
        }

        return vnodes.Count == 0 ? Replies.ErrorOf(ErrorCode.Unavailable) : null;
    }

    private void NoteWorker(RouteKey route, string? worker, string? version, string? client, bool? isBusy)
    {
        if (polls.IsPullRoute(route))
        {
            roster.Note(route, worker, version, client, isBusy);
        }
    }

    private ErrorReply? NameErrorOf(string? route) => NameRules.Check("db", Database) ?? NameRules.Check("id", route);
}
