using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Routing;

/// <summary>Sends calls to the leaders of their groups, and never guesses a result. A try that provably had no effect
/// is retried freely. After a try that may have had an effect, a call is sent again only if its kind allows it. At its
/// limits, the result is OutcomeUnknown if any try may take effect, otherwise Unavailable, or Overloaded for a long
/// read or new work that the leader had no room for. Not thread-safe.</summary>
public sealed partial class Router
{
    private readonly RouterOptions _options;
    private readonly LeaderCache _leaders;
    private readonly Dictionary<ulong, RoutedRequest> _requestByTry = [];
    private readonly PriorityQueue<RoutedRequest, (long DeadlineMs, long Order)> _deadlines = new();
    private readonly List<RoutedRequest> _toSend = [];
    private readonly List<RouterResult> _results = [];
    private SplitMix64 _draws;
    private ulong _lastTry;
    private long _order;

    /// <summary>Creates a router. <paramref name="seed"/> determines the jitter of the backoff.</summary>
    public Router(RouterOptions options, LeaderCache leaders, ulong seed)
    {
        _options = options;
        _leaders = leaders;
        _draws = new SplitMix64(seed);
    }

    /// <summary>The number of requests that have no result yet.</summary>
    public int Count { get; private set; }

    /// <summary>When to call <see cref="Advance"/> if nothing else happens.</summary>
    public MonoMs NextDeadline
    {
        get
        {
            var hasWork = _toSend.Count > 0 || _results.Count > 0;
            var isWaiting = _deadlines.TryPeek(out _, out var next);
            return new MonoMs(hasWork ? long.MinValue : isWaiting ? next.DeadlineMs : long.MaxValue);
        }
    }

    /// <summary>Accepts a call for the vnode of its key.</summary>
    public void Submit(KeyedCall call, MonoMs now, ulong token) =>
        Submit(GroupId.Of(ShardMap.VNodeOf(call.Key, _leaders.VNodeCount)), call, now, token);

    /// <summary>Accepts a call. <see cref="Advance"/> sends it and reports exactly one result with
    /// <paramref name="token"/>.</summary>
    public void Submit(GroupId group, GroupCall call, MonoMs now, ulong token)
    {
        if (Count >= _options.RequestsMax)
        {
            _results.Add(new RouterResult(token, new JobAnswer(ErrorCode.Overloaded)));
            return;
        }

        Count++;
        _toSend.Add(new RoutedRequest(token, call, group, now));
    }

    /// <summary>Handles deadlines, and appends the tries to send and the results to the output.</summary>
    public void Advance(MonoMs now, RouterOutput output)
    {
        // Also drop the deadlines of ended requests: they would hold memory and cause needless wake-ups.
        while (_deadlines.TryPeek(out var request, out var due) && (request.IsOver || due.DeadlineMs <= now.Value))
        {
            _deadlines.Dequeue();
            var isCurrent = !request.IsOver && request.Wake == due.Order;
            if (isCurrent)
            {
                OnDeadline(request, now);
            }
        }

        foreach (var request in _toSend)
        {
            var isAnswered = request.IsOver || request.IsRefused;
            if (!isAnswered)
            {
                Send(request, now, output);
            }
        }

        _toSend.Clear();
        _results.MoveTo(output.Results);
    }

    private void Send(RoutedRequest request, MonoMs now, RouterOutput output)
    {
        var node = _leaders.Target(request.Group);
        request.Attempts++;
        request.CurrentTry = ++_lastTry;
        request.OpenTries.Add((_lastTry, node));
        _requestByTry.Add(_lastTry, request);
        Wait(request, now, request.Call.Limits.TryMs);
        output.Sends.Add(new RouterSend(node, request.Group, _lastTry, request.Call));
    }

    private void OnDeadline(RoutedRequest request, MonoMs now)
    {
        if (IsAtTimeLimit(request, now))
        {
            GiveUp(request);
            return;
        }

        if (request.CurrentTry != 0)
        {
            _leaders.OnNotLeader(request.Group, NodeOf(request, request.CurrentTry));
            request.CurrentTry = 0;
        }

        TryAgain(request, now, waitMs: 0);
    }

    private void TryAgain(RoutedRequest request, MonoMs now, long waitMs)
    {
        if (!MayTryAgain(request))
        {
            WaitForLateAnswers(request, now);
            return;
        }

        if (waitMs > 0)
        {
            Wait(request, now, waitMs);
            return;
        }

        // The deadline of the previous try may have passed too. It must not cause a second retry.
        request.Wake = 0;
        _toSend.Add(request);
    }

    /// <summary>An open try may take effect at any time, so a retry is safe only if it can be deduplicated.</summary>
    private static bool MayTryAgain(RoutedRequest request)
    {
        var isRepeatSafe = request.OpenTries.Count == 0 || request.Call.IsRepeatSafe;
        return isRepeatSafe && !request.IsRefused && request.Attempts < request.Call.Limits.TriesMax;
    }

    private void WaitForLateAnswers(RoutedRequest request, MonoMs now)
    {
        if (request.OpenTries.Count == 0)
        {
            GiveUp(request);
            return;
        }

        request.IsAtLimit = true;
        Wait(request, now, request.Call.Limits.TotalMs);
    }

    private void GiveUp(RoutedRequest request)
    {
        var mayTakeEffect = !request.Call.IsRead && request.OpenTries.Count > 0;
        var hadNoRoom = request is { WasOverloaded: true, Call: LongRead or KeyedCall { IsNewWork: true } };
        var refusal = hadNoRoom ? ErrorCode.Overloaded : ErrorCode.Unavailable;
        Finish(request, new JobAnswer(mayTakeEffect ? ErrorCode.OutcomeUnknown : refusal));
    }

    private void Finish(RoutedRequest request, JobAnswer answer)
    {
        foreach (var (tryId, _) in request.OpenTries)
        {
            _requestByTry.Remove(tryId);
        }

        request.End();
        Count--;
        _results.Add(new RouterResult(request.Token, answer) { HasOpenTries = request.OpenTries.Count > 0 });
    }

    private static bool IsAtTimeLimit(RoutedRequest request, MonoMs now) =>
        now - request.SubmittedAt >= request.Call.Limits.TotalMs;

    private void Wait(RoutedRequest request, MonoMs now, long waitMs)
    {
        var end = request.SubmittedAt + request.Call.Limits.TotalMs;
        var deadline = now + waitMs;
        request.Wake = ++_order;
        _deadlines.Enqueue(request, ((deadline < end ? deadline : end).Value, _order));
    }

    private static NodeId NodeOf(RoutedRequest request, ulong tryId)
    {
        foreach (var open in request.OpenTries)
        {
            if (open.TryId == tryId)
            {
                return open.Node;
            }
        }

        return NodeId.None;
    }
}
