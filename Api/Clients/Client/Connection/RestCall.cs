namespace TimeMachine.Client;

/// <summary>One call: repeats its request until it succeeds, fails for good, or runs out of time.</summary>
internal sealed class RestCall(RestConnection connection, RestRequest request)
{
    private const int TooManyRequests = 429;
    private const int BackoffMinMs = 50;
    private const int BackoffMaxMs = 2_000;

    /// <summary>The cluster remembers a key for a minute. The rest of that minute is left for the last try.</summary>
    private static readonly TimeSpan KeyLifetime = TimeSpan.FromSeconds(45);

    private readonly string? _key = request.IsChange && request.KeyUse != KeyUse.Never
        ? request.Options?.IdempotencyKey ?? Guid.NewGuid().ToString("N")
        : null;

    /// <summary>For each node, the time since the start of the call before which it must not be tried.</summary>
    private readonly TimeSpan[] _notBefore = new TimeSpan[connection.Nodes.Count];

    /// <summary>Set once a try may have taken effect. A later try could make the change twice.</summary>
    private TimeSpan? _safeUntil;

    /// <summary>The error of the first try that may have taken effect.</summary>
    private RequestError? _uncertain;

    private long _begun;
    private int _failureCount;

    private NodeAddresses Nodes => connection.Nodes;

    private TimeSpan Elapsed => connection.Time.GetElapsedTime(_begun);

    public async Task<RestResponse> RunAsync(CancellationToken cancellationToken)
    {
        if (connection.Gate is { IsOpen: false } gate)
        {
            await gate.WaitAsync(cancellationToken).ConfigureAwait(false);
        }

        _begun = connection.Time.GetTimestamp();
        for (var start = TimeSpan.Zero; ;)
        {
            // Repeats are sent alone, so that they do not depend on what made a gathering fail.
            var gatherer = _failureCount == 0 && request.Target is not null && (_key is not null || !request.IsChange)
                ? connection.Gatherer
                : null;
            var node = gatherer?.Leaders.Of(request.Target!, _key) is { } leader && Nodes.TryChoose(leader)
                ? leader
                : Choose(start);
            var sentAt = Elapsed;
            var (response, error) = await (gatherer?.TryAsync(node, request, _key, cancellationToken)
                ?? TryAloneAsync(node, cancellationToken)).ConfigureAwait(false);
            NoteHealth(node, error, Elapsed - sentAt);
            error ??= request.FindError?.Invoke(response!, _safeUntil is not null);
            if (error is null)
            {
                return response!;
            }

            NoteError(node, error, sentAt);
            start = Max(_notBefore.Min(), Elapsed);
            if (IsFinal(error) || start >= _safeUntil || !_notBefore.Index().Any(next => MayTry(next.Index, start)))
            {
                throw Failure(error);
            }

            await Task.Delay(Max(start - Elapsed, TimeSpan.Zero), connection.Time, cancellationToken)
                .ConfigureAwait(false);

            // The process may have been suspended for longer than the cluster remembers the key.
            if (Elapsed > _safeUntil)
            {
                throw Failure(error);
            }
        }
    }

    private Task<(RestResponse? Response, RequestError? Error)> TryAloneAsync(int node, CancellationToken token) =>
        _failureCount == 0 ? connection.TryAsync(Nodes[node], request, _key, token) : RepeatAsync(node, token);

    private async Task<(RestResponse? Response, RequestError? Error)> RepeatAsync(int node, CancellationToken token)
    {
        var slots = connection.Repeats[node];
        if (!await slots.TryTakeAsync(token).ConfigureAwait(false))
        {
            return (null, NoSlot(node));
        }

        try
        {
            // The cluster may have forgotten the key during the wait.
            return Elapsed > _safeUntil
                ? (null, NoSlot(node))
                : await connection.TryAsync(Nodes[node], request, _key, token).ConfigureAwait(false);
        }
        finally
        {
            slots.Release();
        }
    }

    private RequestError NoSlot(int node) =>
        new() { Message = $"{Nodes[node]} did not respond in time to {RepeatSlots.Count} other repeated requests." };

    private int Choose(TimeSpan at) => Nodes.Choose(node => MayTry(node, at));

    private bool IsFinal(RequestError error) => !error.IsTransient
        || (error.Code == RequestError.TooManyKeys && request.KeyUse == KeyUse.IfRoom && _uncertain is null);

    /// <summary>A node that has not failed yet is tried even after the time limit. Otherwise one node that hangs could
    /// use up the time of every call.</summary>
    private bool MayTry(int node, TimeSpan at) => _notBefore[node] == TimeSpan.Zero
        ? _failureCount == 0 || connection.RetryFor > TimeSpan.Zero || request.TriesEachNodeOnce
        : _notBefore[node] <= at && at < connection.RetryFor && !request.TriesEachNodeOnce;

    private void NoteHealth(int node, RequestError? error, TimeSpan cost)
    {
        if (error is { LacksToken: true })
        {
            return;
        }

        if (error is { Status: null or (>= 502 and <= 504) })
        {
            Nodes.NoteFailure(node, cost);
        }
        else
        {
            Nodes.NoteResponse(node);
        }
    }

    private void NoteError(int node, RequestError error, TimeSpan sentAt)
    {
        if (error.MayHaveTakenEffect && request.IsChange)
        {
            request = request with { IsUncertainRepeat = true };
            _uncertain ??= error;
            _safeUntil ??= request.IsRepeatable ? sentAt + KeyLifetime : TimeSpan.Zero;
        }

        // The pause doubles after each round over all nodes. Its random part spreads the retries of many clients.
        var round = Math.Min(_failureCount++ / _notBefore.Length, 10);
        var backoffMs = Math.Min(BackoffMinMs << round, BackoffMaxMs) * (1 + Random.Shared.NextDouble()) / 2;
        var again = Elapsed + Max(error.RetryAfter ?? TimeSpan.Zero, TimeSpan.Zero)
            + TimeSpan.FromMilliseconds(backoffMs);

        // An overload concerns the whole cluster. Other errors concern one node, so the next one is tried at once.
        for (var other = 0; other < _notBefore.Length; other++)
        {
            if (other == node || error.Status == TooManyRequests)
            {
                _notBefore[other] = Max(_notBefore[other], again);
            }
        }
    }

    /// <summary>Without a key, a refusal may be the result of an earlier try, so the outcome stays unknown.</summary>
    private TimeMachineException Failure(RequestError last) => new(_key is null && _uncertain is not null
        ? _uncertain
        : last with { MayHaveTakenEffect = _uncertain is not null && !last.IsConclusive });

    private static TimeSpan Max(TimeSpan first, TimeSpan second) => first > second ? first : second;
}
