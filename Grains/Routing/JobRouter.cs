using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Routing;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.RaftLog;

namespace TimeMachine.Grains.Routing;

/// <summary>Sends calls to the leaders of their groups. The core's <see cref="Router"/> decides, this class does the
/// I/O. Thread-safe.</summary>
internal sealed partial class JobRouter : IDisposable
{
    /// <summary>The time to send a batch, in ms. Its caller waits two minutes; the remaining time is for the
    /// answers.</summary>
    private const int BatchMsMax = 100_000;

    private readonly LocalNode _local;
    private readonly PeerLinks _peers;
    private readonly NodeId _self;
    private readonly IGrainFactory _grains;
    private readonly TimeProvider _time;
    private readonly Lock _gate = new();
    private readonly LeaderCache _leaders;
    private readonly Router _router;
    private readonly RouterOutput _output = new();
    private readonly SplitIntake _intake = null!;
    private readonly List<QueuedRequest> _expired = [];
    private readonly Dictionary<ulong, OpenRequest> _requests = [];
    private readonly DelayedRefusals _refusals;
    private readonly ITimer _timer;
    private readonly long _begun;
    private ulong _lastToken;
    private ulong _lastBatch;
    private volatile bool _isClosed;
    private MonoMs _timerAt = new(long.MaxValue);

    public JobRouter(
        LocalNode local, PeerLinks peers, NodeId self, IGrainFactory grains, ShardMap map, TimeProvider time)
    {
        (_local, _peers, _self, _grains, _time) = (local, peers, self, grains, time);
        _begun = time.GetTimestamp();
        _leaders = new LeaderCache(map);
        _router = new Router(new RouterOptions(), _leaders, (ulong)_begun);
        _onAnswer = (tryId, answer) => OnAnswer(tryId, answer);
        peers.Replied = _onAnswer;
        _refusals = new DelayedRefusals(time);
        _timer = time.CreateTimer(_ => OnTimer(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public int VNodeCount => _leaders.VNodeCount;

    /// <inheritdoc cref="IntakeOptions.WaitingBytesMax"/>
    public required long WaitingBytesMax
    {
        init => _intake = new SplitIntake(new IntakeOptions { WaitingBytesMax = value }, _leaders);
    }

    /// <inheritdoc cref="Intake.Bytes"/>
    public long WaitingBytes
    {
        get
        {
            lock (_gate)
            {
                return _intake.Bytes;
            }
        }
    }

    private MonoMs Now => new(1 + (long)_time.GetElapsedTime(_begun).TotalMilliseconds);

    public void OnMap(ShardMap map)
    {
        lock (_gate)
        {
            _leaders.OnMap(map);
        }
    }

    /// <summary>Notes the leaders that have sent jobs. A receipt has no time for a try to a former leader.</summary>
    public void OnPulled(PulledJobs pulled)
    {
        lock (_gate)
        {
            foreach (var job in pulled.Jobs)
            {
                _leaders.OnLeader(job.Group, job.From);
            }
        }
    }

    /// <summary>Sends a request to its job's vnode.</summary>
    /// <returns>The answer; Overloaded if the request was never sent. At the router's time limit: OutcomeUnknown if the
    /// request may still take effect, otherwise Unavailable.</returns>
    public Task<JobAnswer> AskAsync(KeyedCall request)
    {
        Task<JobAnswer> answer;
        List<RouterSend>? sends;
        lock (_gate)
        {
            answer = EnqueueAsync(request);
            sends = _isClosed ? null : Advance();
        }

        SendAll(sends);
        return answer;
    }

    /// <summary>Sends single requests in one step, so that they share log entries and messages. Each is admitted and
    /// answered by itself.</summary>
    public List<Task<JobAnswer>> AskEach(List<KeyedCall> requests)
    {
        var answers = new List<Task<JobAnswer>>(requests.Count);
        List<RouterSend>? sends;
        lock (_gate)
        {
            foreach (var request in requests)
            {
                answers.Add(EnqueueAsync(request));

                // The intake must not mistake the earlier requests of this list for a backlog.
                _ = !_isClosed && Submit(Now);
            }

            sends = _isClosed ? null : Advance();
        }

        SendAll(sends);
        return answers;
    }

    /// <summary>Returns for each vnode whether this node is its expected leader.</summary>
    public bool[] FindLed()
    {
        lock (_gate)
        {
            return [.. Enumerable.Range(0, VNodeCount).Select(vnode => _leaders.Expected(new VNodeId(vnode)) == _self)];
        }
    }

    /// <summary>Sends a call to a group's leader at once. Its caller limits the number of such calls.</summary>
    /// <returns>The answer. At the call's limits: OutcomeUnknown if it may still take effect, otherwise Unavailable. A
    /// refusal is returned only if no earlier try can still take effect.</returns>
    public Task<JobAnswer> AskAsync(GroupId group, GroupCall call)
    {
        var answer = new TaskCompletionSource<JobAnswer>(TaskCreationOptions.RunContinuationsAsynchronously);
        List<RouterSend>? sends;
        lock (_gate)
        {
            if (_isClosed)
            {
                return Task.FromResult(new JobAnswer(ErrorCode.Unavailable));
            }

            _requests.Add(++_lastToken, new OpenRequest(answer, null, 0) { BypassesIntake = true });
            _router.Submit(group, call, Now, _lastToken);
            sends = Advance();
        }

        SendAll(sends);
        return answer.Task;
    }

    /// <summary>Returns whether the cluster has room for a batch of <paramref name="count"/> requests whose metas total
    /// <paramref name="bytes"/>. Call it before preparing the requests.</summary>
    public bool MayBegin(string database, int count, long bytes, out int retryAfterMs)
    {
        lock (_gate)
        {
            retryAfterMs = (int)Math.Min(_intake.NewWork.RetryAfterMs(database), int.MaxValue);
            return _intake.NewWork.MayBegin(database, count, bytes);
        }
    }

    /// <summary>Sends a batch that <see cref="MayBegin"/> has allowed.</summary>
    /// <returns>The answers, in the order of the requests.</returns>
    public Task<JobAnswer[]> AskAllAsync(IReadOnlyList<KeyedCall> requests)
    {
        if (requests.Count == 0)
        {
            return Task.FromResult<JobAnswer[]>([]);
        }

        var id = Interlocked.Increment(ref _lastBatch);
        var done = new TaskCompletionSource<JobAnswer[]>(TaskCreationOptions.RunContinuationsAsynchronously);
        var batch = new JobBatch(requests, VNodeCount)
        {
            Id = id,
            End = Now + BatchMsMax,
            OnDone = answers => Complete(
                done, answers, hasDefect: Array.Exists(answers, static one => one.Code == ErrorCode.InternalError)),
        };
        List<RouterSend>? sends;
        lock (_gate)
        {
            batch.Firsts.ForEach(item => Enqueue(batch, item));
            sends = _isClosed ? null : Advance();
        }

        SendAll(sends);
        return done.Task;
    }

    /// <summary>Answers all open requests with OutcomeUnknown.</summary>
    public void Dispose()
    {
        _timer.Dispose();
        lock (_gate)
        {
            _isClosed = true;
            foreach (var token in _requests.Keys.ToList())
            {
                End(token, new JobAnswer(ErrorCode.OutcomeUnknown));
            }
        }
    }

    /// <summary>Advances the router. The caller holds the lock.</summary>
    /// <returns>The messages to send after the lock was released; null if there are none.</returns>
    private List<RouterSend>? Advance()
    {
        var now = Now;
        _output.Clear();
        _expired.Clear();
        _intake.Sweep(now, _expired);
        foreach (var request in _expired)
        {
            End(request.Token, new JobAnswer(ErrorCode.Unavailable));
        }

        do
        {
            _output.Results.Clear();
            _router.Advance(now, _output);
            foreach (var result in _output.Results)
            {
                if (!End(result.Token, result.Answer).BypassesIntake)
                {
                    _intake.OnEnded(result.Token, result.Answer, now);
                }
            }
        }
        while (Submit(now));

        SetTimer(now);
        return _output.Sends.Count > 0 ? [.. _output.Sends] : null;
    }

    /// <summary>Submits queued requests to the router, as many as the nodes can accept.</summary>
    /// <returns>Whether any request was submitted.</returns>
    private bool Submit(MonoMs now)
    {
        var hasSubmitted = false;
        while (_intake.TryTake(out var node, out var queued))
        {
            if (_requests.TryGetValue(queued.Token, out var request)
                && request.Batch?.MaySend(queued.VNode, now) == false)
            {
                End(queued.Token, new JobAnswer(ErrorCode.Unavailable));
                continue;
            }

            _intake.OnSent(node, queued, now);
            _router.Submit(queued.Request, now, queued.Token);
            hasSubmitted = true;
        }

        return hasSubmitted;
    }

    private OpenRequest End(ulong token, in JobAnswer answer)
    {
        if (_requests.Remove(token, out var request))
        {
            Complete(request.Answer, answer, hasDefect: answer.Code == ErrorCode.InternalError);
            if (request.Batch?.OnResult(request.Item, answer) is { } next)
            {
                Enqueue(request.Batch, next);
            }
        }

        return request;
    }

    private Task<JobAnswer> EnqueueAsync(KeyedCall request)
    {
        if (_isClosed)
        {
            return Task.FromResult(new JobAnswer(ErrorCode.Unavailable));
        }

        if (!_intake.TryAdd(++_lastToken, request, batch: 0, Now))
        {
            return _refusals.RefuseAsync(request.PayloadBytes);
        }

        var answer = new TaskCompletionSource<JobAnswer>(TaskCreationOptions.RunContinuationsAsynchronously);
        _requests.Add(_lastToken, new OpenRequest(answer, null, 0));
        return answer.Task;
    }

    private void Enqueue(JobBatch batch, int item)
    {
        if (!_isClosed)
        {
            var isAdded = _intake.TryAdd(++_lastToken, batch.Requests[item], batch.Id, Now);
            Invariant.Require(isAdded);
            _requests.Add(_lastToken, new OpenRequest(null, batch, item));
            return;
        }

        for (int? next = item; next is not null;)
        {
            next = batch.OnResult(next.Value, new JobAnswer(ErrorCode.Unavailable));
        }
    }

    private void SetTimer(MonoMs now)
    {
        var next = _router.NextDeadline < _intake.NextDeadline ? _router.NextDeadline : _intake.NextDeadline;
        if (next < _timerAt)
        {
            _timerAt = next;
            _timer.Change(TimeSpan.FromMilliseconds(Math.Max(1, next - now)), Timeout.InfiniteTimeSpan);
        }
    }

    private void OnTimer()
    {
        List<RouterSend>? sends;
        lock (_gate)
        {
            _timerAt = MonoMs.Never;
            sends = _isClosed ? null : Advance();
        }

        SendAll(sends);
    }
}
