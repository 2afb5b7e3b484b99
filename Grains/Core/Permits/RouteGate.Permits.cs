namespace TimeMachine.Core.Permits;

public sealed partial class RouteGate
{
    private readonly List<(long Sequence, MonoMs SentAt)> _open = [];
    private long _sequence;
    private bool _isUrgent = true;
    private bool _hasSent;
    private MonoMs _lastSentAt;
    private MonoMs _regularAt;
    private (Term Term, long Number) _adopted;
    private (Term Term, long Number) _saidAdopted;
    private long _answeredRequest;
    private bool _hasPermit;
    private MonoMs _permitUntil;
    private bool _hasConfirmed;
    private MonoMs _confirmedUntil;
    private CommandNumber _revisionToReach;
    private MonoMs _confirmingSentAt;
    private long _confirmingRequest;

    /// <summary>Whether the node stays the only one. No other node can then change the routes, so a confirmation lasts
    /// until a later request has had no response for 2 s.</summary>
    public bool IsAlone { get; init; }

    /// <summary>The sequence number of the last request; the first request has 1.</summary>
    public long LastRequest => _sequence;

    /// <summary>The number of the last request whose response confirmed the route table. The table contains every
    /// change that was acknowledged before that request was sent.</summary>
    public long ConfirmedRequest { get; private set; }

    /// <summary>When the request <see cref="ConfirmedRequest"/> was sent.</summary>
    public MonoMs ConfirmedBy { get; private set; } = new(-PermitTiming.ConfirmedMs);

    /// <summary>When the route table stops being confirmed, unless a later request gets a response.</summary>
    public MonoMs ConfirmedUntil => _confirmedUntil;

    /// <summary>When the first response of the newest known term arrived.</summary>
    public MonoMs GranterSince { get; private set; }

    /// <summary>Whether the next request only renews the confirmation. No call or share then depends on it.</summary>
    public bool IsResting => _hasSent && !_isUrgent && _shared.Count == 0 && LatestConfirmedRequest() == _sequence;

    /// <summary>Whether the system group confirmed this node's route table in a request sent in the last 2 s, or
    /// in the last request of a node that <see cref="IsAlone"/>.</summary>
    public bool IsConfirmed(MonoMs now)
    {
        ConfirmIfReached();
        return _hasConfirmed && now < _confirmedUntil;
    }

    /// <summary>Returns <see cref="ConfirmedRequest"/>, including a response whose revision the route table has only
    /// just reached.</summary>
    public long LatestConfirmedRequest()
    {
        ConfirmIfReached();
        return ConfirmedRequest;
    }

    /// <summary>Returns a request if one is due. Send it to the leader of the system group, or call
    /// <see cref="OnLeaderUnknown"/>.</summary>
    public PermitRequest? TakeRequest(MonoMs now)
    {
        if (now < NextDeadline(now))
        {
            return null;
        }

        if (_open.Count == _options.OpenRequestsMax)
        {
            _open.RemoveAt(0);
        }

        ConfirmIfReached();
        _sequence++;
        _confirmedUntil = MonoMs.Min(_confirmedUntil, now + PermitTiming.ConfirmedMs);
        _open.Add((_sequence, now));
        _lastSentAt = now;
        _regularAt = now + PermitTiming.RequestEveryMs;
        _hasSent = true;
        _isUrgent = false;
        EndPermit(now);
        Review(now);
        return NextRequest(now);
    }

    /// <summary>Handles a response. Ignores stale responses, refusals, and responses for another process.</summary>
    public void OnResponse(PermitResponse response, MonoMs now)
    {
        if (response.Node != _self || response.Session != Session || response.Code != ErrorCode.None)
        {
            return;
        }

        var isNew = response.Term > _adopted.Term
            || (response.Term == _adopted.Term && response.Number > _adopted.Number);
        if (isNew && TryFindSent(response.Sequence, out var sentAt))
        {
            Adopt(response, sentAt, now);
        }
    }

    /// <summary>Makes the next request urgent, because a caller waits for the route table to be confirmed.</summary>
    public void AskSoon() => _isUrgent = true;

    /// <summary>Brings the next regular request forward. The minimum gap between requests still applies.</summary>
    public void AskBy(MonoMs time) => _regularAt = MonoMs.Min(_regularAt, time);

    /// <summary>Schedules an early retry: the request could not be sent, or its target is not the leader.</summary>
    public void OnLeaderUnknown() => _isUrgent = true;

    /// <summary>When to call <see cref="TakeRequest"/> again.</summary>
    public MonoMs NextDeadline(MonoMs now)
    {
        if (!_hasSent)
        {
            return now;
        }

        var earliest = _lastSentAt + _options.RequestGapMs;
        var next = _isUrgent || _regularAt < earliest ? earliest : _regularAt;
        return next < now ? now : next;
    }

    private bool HasPermit(MonoMs now) => _hasPermit && now < _permitUntil;

    /// <summary>Reports a response as adopted only if the request has room for all changed demands. Otherwise the
    /// granter would mistake older reports for the shares that the node holds now.</summary>
    private PermitRequest NextRequest(MonoMs now)
    {
        var isComplete = _unsaid.Count <= PermitRequest.RoutesMax;
        if (isComplete)
        {
            _saidAdopted = _adopted;
        }

        return new PermitRequest
        {
            Node = _self,
            Incarnation = _incarnation,
            Session = Session,
            Sequence = _sequence,
            AdoptedTerm = _saidAdopted.Term,
            AdoptedNumber = _saidAdopted.Number,
            RouteRevision = _routes.Revision,
            Demands = TakeDemands(now),
        };
    }

    private bool TryFindSent(long sequence, out MonoMs sentAt)
    {
        foreach (var open in _open)
        {
            if (open.Sequence == sequence)
            {
                sentAt = open.SentAt;
                return true;
            }
        }

        sentAt = default;
        return false;
    }

    /// <summary>Drops all shares of an expired permit for good: the granter may give them to other nodes.</summary>
    private void EndPermit(MonoMs now)
    {
        if (!_hasPermit || HasPermit(now))
        {
            return;
        }

        _hasPermit = false;
        foreach (var use in _shared)
        {
            use.LoseShare();
            Say(use);
        }
    }

    private void Adopt(PermitResponse response, MonoMs sentAt, MonoMs now)
    {
        EndPermit(now);
        OnHeard(response.Sequence);
        if (response.Term != _adopted.Term)
        {
            GranterSince = now;
            _shared.ForEach(static use => use.GrantedIn = 0);
            _shared.ForEach(Say);
            _isUrgent = true;
        }

        _adopted = (response.Term, response.Number);
        if (response.Sequence > _answeredRequest)
        {
            Confirm(response, sentAt);
        }

        foreach (var grant in response.Grants)
        {
            // A grant that arrives after its permit has expired is void: another node may have the share by now.
            Take(HasPermit(now) && !_isClosed ? grant : grant with { Slots = 0, Rate = 0 });
        }

        _isUrgent |= _isClosed && !IsReported;
    }

    /// <summary>Renews the permit and the confirmation. Only the first response to a request does this.</summary>
    private void Confirm(PermitResponse response, MonoMs sentAt)
    {
        _open.RemoveAll(open => open.Sequence < response.Sequence);
        _answeredRequest = response.Sequence;
        _permitUntil = sentAt + PermitTiming.PermitMs;
        _hasPermit = true;
        _revisionToReach = response.RouteRevision;
        _confirmingSentAt = sentAt;
        _confirmingRequest = response.Sequence;
    }

    private void Take(in PermitGrant grant)
    {
        var use = UseOf(grant.Route);
        if (!use.HasShare)
        {
            Permit(use);
        }

        // Adopt each grant only once, even if it comes in a newer response. The granter repeats a grant until it learns
        // that this node has adopted it. Without this check:
        // 1. This node adopts a grant, later gives the share back, and reports that it holds nothing.
        // 2. The granter lowers this node's record and gives the share to another node.
        // 3. A delayed response repeats the grant. Both nodes now use the share and exceed the route's limit.
        // The simulator must detect the deliberate bug share-given-back-is-taken-again, which disables this check.
        if (grant.Since <= use.GrantedIn)
        {
            return;
        }

        use.GrantedIn = grant.Since;
        if (grant.Slots > use.Slots || grant.Rate > use.Rate)
        {
            _raised.Add(use.Key);
        }

        if (grant.Slots < use.Slots || grant.Rate < use.Rate)
        {
            use.ForgetPeaks(grant);
            _isUrgent = true;
        }

        use.SetShare(grant.Slots, grant.Rate);
        Say(use);
    }

    /// <summary>A response confirms the route table only when the table has reached the response's revision.</summary>
    private void ConfirmIfReached()
    {
        if (_revisionToReach <= _routes.Revision && _confirmingRequest > ConfirmedRequest)
        {
            var isLasting = IsAlone && _confirmingRequest == _sequence;
            ConfirmedBy = _confirmingSentAt;
            _confirmedUntil = isLasting ? MonoMs.Never : ConfirmedBy + PermitTiming.ConfirmedMs;
            _hasConfirmed = true;
            ConfirmedRequest = _confirmingRequest;
        }
    }
}
