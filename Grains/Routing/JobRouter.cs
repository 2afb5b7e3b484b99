using System.Runtime.InteropServices;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Core.Routing;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.RaftLog;

namespace TimeMachine.Grains.Routing;

/// <summary>Sends calls to the leaders of their groups. The core's <see cref="QueuedRouter{TCaller}"/> decides, and
/// this class does the I/O. Thread-safe.</summary>
internal sealed partial class JobRouter : IDisposable
{
    /// <summary>A key's own hash has no secret seed, so a client could choose ids that all collide.</summary>
    private static readonly EqualityComparer<JobKey> SeededKeys = EqualityComparer<JobKey>.Create(
        static (left, right) => left == right,
        static key => HashCode.Combine(
            string.GetHashCode(MemoryMarshal.Cast<byte, char>(key.Bytes)), key.IsEmpty ? 0 : key.Bytes[^1]));

    private readonly LocalNode _local;
    private readonly PeerLinks _peers;
    private readonly NodeId _self;
    private readonly IGrainFactory _grains;
    private readonly TimeProvider _time;
    private readonly Lock _gate = new();
    private readonly LeaderCache _leaders;
    private readonly QueuedRouter<TaskCompletionSource<JobAnswer>> _router = null!;
    private readonly DelayedRefusals _refusals;
    private readonly ITimer _timer;
    private readonly long _begun;
    private bool _isClosed;
    private MonoMs _timerAt = new(long.MaxValue);

    public JobRouter(
        LocalNode local, PeerLinks peers, NodeId self, IGrainFactory grains, ShardMap map, TimeProvider time)
    {
        _local = local;
        _peers = peers;
        _self = self;
        _grains = grains;
        _time = time;
        _begun = time.GetTimestamp();
        _leaders = new LeaderCache(map);
        _onAnswer = (tryId, answer) => OnAnswer(tryId, answer);
        peers.Replied = _onAnswer;
        _refusals = new DelayedRefusals(time);
        _timer = time.CreateTimer(_ => OnTimer(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public int VNodeCount => _leaders.VNodeCount;

    /// <inheritdoc cref="IntakeOptions.WaitingBytesMax"/>
    public required long WaitingBytesMax
    {
        init => _router = new(new IntakeOptions { WaitingBytesMax = value }, _leaders, (ulong)_begun);
    }

    /// <inheritdoc cref="Intake.Bytes"/>
    public long WaitingBytes
    {
        get
        {
            lock (_gate)
            {
                return _router.WaitingBytes;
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
            sends = Advance();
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
            }

            sends = Advance();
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
            _router.Submit(group, call, answer, Now);
            sends = Advance();
        }

        SendAll(sends);
        return answer.Task;
    }

    /// <summary>Like <see cref="AskAsync(GroupId, GroupCall)"/> for several vnodes. The calls are sent in one step, so
    /// that they share messages, rounds of heartbeats and turns of their leaders.</summary>
    public List<Task<JobAnswer>> AskVNodes(List<(VNodeId VNode, GroupCall Call)> calls)
    {
        var answers = new List<Task<JobAnswer>>(calls.Count);
        List<RouterSend>? sends;
        lock (_gate)
        {
            var now = Now;
            foreach (var (vnode, call) in calls)
            {
                var answer = new TaskCompletionSource<JobAnswer>(TaskCreationOptions.RunContinuationsAsynchronously);
                _router.Submit(GroupId.Of(vnode), call, answer, now);
                answers.Add(answer.Task);
            }

            sends = Advance();
        }

        SendAll(sends);
        return answers;
    }

    /// <summary>Returns whether the cluster has room for a batch of <paramref name="count"/> requests whose metas total
    /// <paramref name="bytes"/>. Call it before preparing the requests.</summary>
    public bool MayBegin(string database, int count, long bytes, out int retryAfterMs)
    {
        lock (_gate)
        {
            return _router.MayBegin(database, count, bytes, out retryAfterMs);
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

        var done = new TaskCompletionSource<JobAnswer[]>(TaskCreationOptions.RunContinuationsAsynchronously);
        var batch = new JobBatch(requests, VNodeCount, SeededKeys)
        {
            Level = _local.Level,
            OnDone = answers => Complete(
                done, answers, hasDefect: Array.Exists(answers, static one => one.Code == ErrorCode.InternalError)),
        };
        List<RouterSend>? sends;
        lock (_gate)
        {
            _router.Add(batch, Now);
            sends = Advance();
        }

        SendAll(sends);
        return done.Task;
    }

    /// <inheritdoc cref="QueuedRouter{TCaller}.Close"/>
    public void Dispose()
    {
        lock (_gate)
        {
            _isClosed = true;
            _timer.Dispose();
            _router.Close(Now);
            Advance();
        }
    }

    /// <summary>Advances the router, and completes the calls that have ended. The caller holds the lock.</summary>
    /// <returns>The messages to send after the lock was released; null if there are none.</returns>
    private List<RouterSend>? Advance()
    {
        var now = Now;
        _router.Advance(now);
        foreach (var (call, answer) in _router.Results)
        {
            Complete(call, answer, hasDefect: answer.Code == ErrorCode.InternalError);
        }

        _router.Results.Clear();
        SetTimer(now);
        return _router.Sends.Count > 0 ? [.. _router.Sends] : null;
    }

    private Task<JobAnswer> EnqueueAsync(KeyedCall request)
    {
        var answer = new TaskCompletionSource<JobAnswer>(TaskCreationOptions.RunContinuationsAsynchronously);
        return _router.TryAdd(request, answer, Now) ? answer.Task : _refusals.RefuseAsync(request.PayloadBytes);
    }

    private void SetTimer(MonoMs now)
    {
        var next = _router.NextDeadline;
        if (next < _timerAt && !_isClosed)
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
            sends = Advance();
        }

        SendAll(sends);
    }
}
