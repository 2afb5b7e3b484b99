using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Routing;

/// <summary>A <see cref="Router"/> behind a <see cref="SplitIntake"/>. It admits single requests and batches, and
/// submits them as their leaders have capacity. Not thread-safe.</summary>
/// <typeparam name="TCaller">Identifies the caller of a single request in its result.</typeparam>
/// <param name="options">The limits of the queues.</param>
/// <param name="leaders">The expected leaders, which the owner may also update.</param>
/// <param name="seed">Determines the jitter of the backoff.</param>
public sealed class QueuedRouter<TCaller>(IntakeOptions options, LeaderCache leaders, ulong seed)
{
    /// <summary>The time to send a batch, in ms. Its caller waits two minutes; the remaining time is for the
    /// answers.</summary>
    private const int BatchMsMax = 100_000;

    private static readonly JobAnswer NotSent = new(ErrorCode.Unavailable);
    private readonly Router _router = new(new RouterOptions(), leaders, seed);
    private readonly SplitIntake _intake = new(options, leaders);
    private readonly RouterOutput _routed = new();
    private readonly List<QueuedRequest> _expired = [];
    private readonly Dictionary<ulong, OpenRequest> _requests = [];
    private ulong _lastToken;
    private ulong _lastBatch;
    private bool _isClosed;

    /// <summary>The tries that the last <see cref="Advance"/> has produced.</summary>
    public List<RouterSend> Sends => _routed.Sends;

    /// <summary>One result for each accepted single request. The owner removes those that it has handled.</summary>
    public List<(TCaller Caller, JobAnswer Answer)> Results { get; } = [];

    /// <inheritdoc cref="Intake.Bytes"/>
    public long WaitingBytes => _intake.Bytes;

    /// <summary>When to call <see cref="Advance"/> if nothing else happens.</summary>
    public MonoMs NextDeadline => MonoMs.Min(_router.NextDeadline, _intake.NextDeadline);

    /// <summary>Queues a request for its job's vnode.</summary>
    /// <returns>False if it would wait too long. It then has no effect, and no result.</returns>
    public bool TryAdd(KeyedCall request, TCaller caller, MonoMs now)
    {
        if (_isClosed)
        {
            Results.Add((caller, NotSent));
            return true;
        }

        if (!_intake.TryAdd(++_lastToken, request, batch: 0, now))
        {
            return false;
        }

        _requests.Add(_lastToken, new OpenRequest(caller));

        // The intake must not mistake the earlier requests of a gathering for a backlog.
        SubmitQueued(now);
        return true;
    }

    /// <summary>Submits a call without a queue. Its caller limits the number of such calls.</summary>
    public void Submit(GroupId group, GroupCall call, TCaller caller, MonoMs now)
    {
        if (_isClosed)
        {
            Results.Add((caller, NotSent));
            return;
        }

        _requests.Add(++_lastToken, new OpenRequest(caller) { BypassesIntake = true });
        _router.Submit(group, call, now, _lastToken);
    }

    /// <inheritdoc cref="Intake.MayBegin"/>
    public bool MayBegin(string database, int count, long bytes, out int retryAfterMs)
    {
        retryAfterMs = (int)Math.Min(_intake.NewWork.RetryAfterMs(database), int.MaxValue);
        return _intake.NewWork.MayBegin(database, count, bytes);
    }

    /// <summary>Queues a batch that <see cref="MayBegin"/> has allowed.</summary>
    public void Add(JobBatch batch, MonoMs now)
    {
        batch.Id = ++_lastBatch;
        batch.End = now + BatchMsMax;
        batch.Firsts.ForEach(item => Enqueue(batch, item, now));
    }

    /// <inheritdoc cref="Router.OnAnswer"/>
    public void OnAnswer(ulong tryId, in CallReply reply, MonoMs now) => _router.OnAnswer(tryId, reply, now);

    /// <summary>Handles deadlines, replaces <see cref="Sends"/>, and appends to <see cref="Results"/>.</summary>
    public void Advance(MonoMs now)
    {
        _routed.Clear();
        if (_isClosed)
        {
            return;
        }

        _expired.Clear();
        _intake.Expire(now, _expired);
        foreach (var request in _expired)
        {
            End(request.Token, NotSent, now);
        }

        do
        {
            Route(now);
        }
        while (SubmitQueued(now));
    }

    /// <summary>Ends all open requests with OutcomeUnknown, and all later ones with Unavailable.</summary>
    public void Close(MonoMs now)
    {
        _isClosed = true;
        foreach (var token in new List<ulong>(_requests.Keys))
        {
            End(token, new JobAnswer(ErrorCode.OutcomeUnknown), now);
        }
    }

    private void Route(MonoMs now)
    {
        _routed.Results.Clear();
        _router.Advance(now, _routed);
        foreach (var result in _routed.Results)
        {
            if (!End(result.Token, result.Answer, now, result.HasOpenTries).BypassesIntake)
            {
                _intake.OnEnded(result.Token, result.Answer, now);
            }
        }
    }

    /// <summary>Submits queued requests to the router, as many as the nodes can accept.</summary>
    /// <returns>Whether any request was submitted.</returns>
    private bool SubmitQueued(MonoMs now)
    {
        var hasSubmitted = false;
        while (_intake.TryTake(out var node, out var queued))
        {
            if (_requests[queued.Token].Batch?.MaySend(queued.VNode, now) == false)
            {
                End(queued.Token, NotSent, now);
                continue;
            }

            _intake.OnSent(node, queued, now);
            _router.Submit(queued.Request, now, queued.Token);
            hasSubmitted = true;
        }

        return hasSubmitted;
    }

    private OpenRequest End(ulong token, in JobAnswer answer, MonoMs now, bool hasOpenTries = false)
    {
        var isOpen = _requests.Remove(token, out var request);
        Invariant.Require(isOpen);
        if (request.Batch is null)
        {
            Results.Add((request.Caller!, answer));
        }
        else if (request.Batch.OnResult(request.Item, answer, hasOpenTries) is { } next)
        {
            Enqueue(request.Batch, next, now);
        }

        return request;
    }

    private void Enqueue(JobBatch batch, int item, MonoMs now)
    {
        if (_isClosed)
        {
            for (int? next = item; next is not null;)
            {
                next = batch.OnResult(next.Value, NotSent);
            }

            return;
        }

        var isAdded = _intake.TryAdd(++_lastToken, batch.CallOf(item, now), batch.Id, now);
        Invariant.Require(isAdded);
        _requests.Add(_lastToken, new OpenRequest(default, batch, item));
    }

    /// <summary>An unanswered request: a single one with its caller, or an item of a batch.</summary>
    private readonly record struct OpenRequest(TCaller? Caller, JobBatch? Batch = null, int Item = 0)
    {
        public bool BypassesIntake { get; init; }
    }
}
