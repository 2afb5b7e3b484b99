using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Permits;

namespace TimeMachine.Core.SystemGroup;

/// <summary>Divides route limits among the nodes. Runs on the system group's leader. Not thread-safe.</summary>
/// <remarks>The applied records are an upper bound of what each holder has. A raise is announced only after its record
/// is applied. A record is lowered only when its holder reports less or its permit has certainly expired. A new leader
/// can therefore treat all records as just granted. Only inherited leases precede their record.
/// The work is proportional to the shares that change.</remarks>
public sealed partial class PermitGranter
{
    private const int ReadAgainMs = 1_000;
    private const int ProposeAgainMs = 1_000;
    private const int DeafMs = 3_000;
    private const int ForgetMs = 60_000;
    private const int IdleMs = PermitTiming.PermitMs;

    private readonly RouteTable _routes;
    private readonly NodeRegistry _nodes;
    private readonly PermitBook _book;
    private readonly RevisionTracker _revisions;
    private readonly LevelTracker _levels;
    private readonly Func<NodeId, MonoMs, long> _silentMs;
    private readonly List<PermitHolder> _holders = [];
    private readonly List<PermitResponse> _refusals = [];
    private readonly Dictionary<NodeId, MonoMs> _heardAt = [];
    private readonly RoundPace _readPace = new();
    private readonly RoundPace _proposalPace = new();
    private Term _term;
    private MonoMs _electedAt;
    private Takeover _takeover = new(default);
    private ulong _lastRead;
    private bool _isReading;
    private MonoMs _readAt;

    /// <summary>Whether this node grants permits. Otherwise it only refuses requests.</summary>
    public bool IsLeading { get; private set; }

    /// <summary>How often a route's limit was divided: a measure of the work.</summary>
    public long PlanCount { get; private set; }

    /// <summary>Creates a granter for the node's replica of the system group. It does not lead yet.</summary>
    public PermitGranter(SystemStateMachine machine)
    {
        _routes = machine.Routes;
        _nodes = machine.Nodes;
        _book = machine.Permits;
        _revisions = new RevisionTracker(machine.Nodes);
        _levels = new LevelTracker(machine, SilentMs);
        _silentMs = SilentMs;
    }

    /// <summary>When to call <see cref="Advance"/> if nothing else happens. A resting node is the only holder of
    /// permits, and its own requests cause turns while it has a share.</summary>
    public MonoMs NextDeadline(MonoMs now, bool isResting = false)
    {
        if (!IsLeading)
        {
            return new MonoMs(_refusals.Count > 0 ? now.Value : long.MaxValue);
        }

        var next = isResting ? MonoMs.Never : now + IdleMs;
        if (_timers.TryPeek(out _, out var timer) && timer.At < next.Value)
        {
            next = new MonoMs(Math.Max(timer.At, now.Value + 1));
        }

        var round = MonoMs.Min(_readPace.NextDeadline, _proposalPace.NextDeadline);
        return MonoMs.Min(next, NextNews(now), round < now ? now : round);
    }

    /// <summary>Starts granting. Call it when this node leads and the first entry of its term is applied.</summary>
    public void OnElected(Term term, MonoMs now)
    {
        Reset();
        IsLeading = true;
        _term = term;
        _electedAt = now;
        _takeover = new Takeover(now);
        var routes = new List<RouteKey>(_book.Routes);
        routes.Sort();
        foreach (var route in routes)
        {
            foreach (var record in _book.Of(route))
            {
                Inherit(PermitsOf(route), record, now);
            }
        }
    }

    /// <summary>Stops granting and drops the awaited revisions. Their callers retry at the new leader.</summary>
    public void OnDeposed()
    {
        Reset();
        IsLeading = false;
    }

    /// <summary>Handles a holder's request. The response comes from a later <see cref="Advance"/>.</summary>
    public void OnRequest(PermitRequest request, MonoMs now)
    {
        if (!IsLeading)
        {
            Refuse(request, ErrorCode.NotLeader);
            return;
        }

        if (!_nodes.IsAdmitted(request.Node, request.Incarnation))
        {
            Refuse(request, ErrorCode.NodeActive);
            return;
        }

        _heardAt[request.Node] = now;
        _levels.OnRequest(request, now);
        var holder = HolderOf(request.Node, request.Session, now);
        if (request.Sequence <= holder.LastSequence)
        {
            return;
        }

        Take(holder, request, now);
        _revisions.OnNode(request.Node, request.RouteRevision);
        if (_takeover.TryCompleteReports(_nodes, _holders, now))
        {
            _holders.ForEach(known => known.Shares.ForEach(share => Queue(share.Route)));
        }
    }

    /// <summary>Replans a route that was written or removed, because its limits may have changed.</summary>
    public void OnRouteChanged(RouteKey route)
    {
        if (_permits.TryGetValue(route, out var permits))
        {
            Queue(permits);
        }
    }

    /// <summary>Handles the result of a read from <see cref="GranterOutput.Reads"/>.</summary>
    public void OnRead(ulong read, bool isConfirmed, MonoMs now)
    {
        if (!_isReading || read != _lastRead)
        {
            return;
        }

        _isReading = false;
        foreach (var holder in _holders)
        {
            var isProven = isConfirmed && holder.ReadSequence != 0;
            if (isProven)
            {
                holder.ReadySequence = holder.ReadSequence;
            }

            holder.ReadSequence = 0;
        }
    }

    /// <summary>Makes the next <see cref="Advance"/> repeat the pending proposal.</summary>
    public void OnProposalRefused() => _proposeAt = null;

    /// <summary>Returns the time since a node's last request, or since the election, in ms; 0 if this node does not
    /// lead. It decides whether the node may be admitted with a new disk.</summary>
    public long SilentMs(NodeId node, MonoMs now)
    {
        if (!IsLeading)
        {
            return 0;
        }

        return now - (_heardAt.TryGetValue(node, out var heardAt) ? heardAt : _electedAt);
    }

    /// <summary>Reports <paramref name="token"/> in <see cref="GranterOutput.InForce"/> once an applied revision is in
    /// force: each node has confirmed it, or can no longer claim or send by an older one. <paramref name="fenceMs"/> is
    /// how long a silent node may still use an older revision.</summary>
    public void AwaitRevision(ulong token, CommandNumber revision, MonoMs now, long fenceMs) =>
        _revisions.Await(token, revision, now, fenceMs);

    /// <summary>The revision that the route tables of all nodes have reached, as far as this leader knows.</summary>
    public CommandNumber RouteFloor(MonoMs now) =>
        _revisions.Floor(now, _silentMs, PermitTiming.FenceMs) ?? CommandNumber.None;

    /// <summary>Plans, starts reads and responds. Appends to the output, but replaces its proposals.</summary>
    public void Advance(MonoMs now, GranterOutput output)
    {
        _refusals.MoveTo(output.Responses);
        if (!IsLeading)
        {
            return;
        }

        CheckHolders(now);
        FinishPending();
        output.Proposal = Propose(now);
        AskForRead(now, output);
        Answer(now, output);
        _revisions.Advance(now, _silentMs, output.InForce);
        output.Raise = _levels.Propose(now);
    }

    private void Reset()
    {
        _holders.Clear();
        _heardAt.Clear();
        _revisions.Clear();
        _levels.Clear();
        _permits.Clear();
        _queue.Clear();
        _timers.Clear();
        _changed.Clear();
        _isReading = false;
        _pending = null;
        _proposeAt = null;
        _lastNumber = 0;
    }

    private void Inherit(RoutePermits permits, PermitRecord record, MonoMs now)
    {
        Queue(permits);
        if (record.Node == NodeId.None)
        {
            permits.Rest(record.Rate, _takeover.EndsAt);
            return;
        }

        var share = permits.ShareOf(HolderOf(record.Node, record.Session, now));
        share.Inherit(new PermitAmount(record.Slots, record.Rate), now + PermitTiming.Waited(PermitTiming.PermitMs));
        Open(share);
    }

    private PermitHolder HolderOf(NodeId node, ulong session, MonoMs now)
    {
        foreach (var known in _holders)
        {
            if (known.Is(node, session))
            {
                return known;
            }
        }

        var holder = new PermitHolder(node, session, now);
        _holders.Add(holder);
        _holders.Sort(static (left, right) => left.Order(right));
        return holder;
    }

    private void Refuse(PermitRequest request, ErrorCode code) => _refusals.Add(new PermitResponse
    {
        Node = request.Node,
        Session = request.Session,
        Sequence = request.Sequence,
        Code = code,
    });

    private void Take(PermitHolder holder, PermitRequest request, MonoMs now)
    {
        if (IsPermitOver(holder, now))
        {
            // The permit has expired, so treat the holder as a new one from now on.
            Lapse(holder);
            holder.IsLapsed = false;
            holder.AnsweredAt = now;
            holder.AnsweredSequence = 0;
        }

        holder.HeardAt = now;
        holder.LastSequence = request.Sequence;
        holder.WaitingSequence = request.Sequence;
        if (request.AdoptedTerm == _term && request.AdoptedNumber > holder.Adopted)
        {
            holder.Adopted = request.AdoptedNumber;
            holder.AdoptedAt = now;
            holder.Open.FindAll(static share => share.IsOpen).ForEach(share => Queue(share.Route));
        }

        foreach (var demand in request.Demands)
        {
            var permits = PermitsOf(demand.Route);
            permits.ShareOf(holder).OnReport(demand, now);
            Queue(permits);
        }
    }

    // A request gets its response only after a read that started after the request arrived. The read returns no data;
    // it proves that this node still leads. Without it:
    // 1. This node is cut off from the majority, but still receives one holder's requests and renews its permit.
    // 2. A new leader waits until that permit must have expired, and then gives the share to another node.
    // 3. Both nodes send and exceed the route's limit. The first also keeps trusting a stale route table.
    // A read that is already running cannot serve a new request: its majority may predate the new election. See
    // PermitGranterTests.No_answer_leaves_before_a_read_begun_after_its_request_is_confirmed, and the simulator's
    // deliberate bug deposed-granter-prolongs-permits.
    private void AskForRead(MonoMs now, GranterOutput output)
    {
        var isLost = _isReading && now - _readAt >= ReadAgainMs;
        if ((_isReading && !isLost) || !_readPace.MayBegin(now))
        {
            return;
        }

        _isReading = false;
        foreach (var holder in _holders)
        {
            holder.ReadSequence = holder.WaitingSequence;
            holder.WaitingSequence = 0;
            _isReading |= holder.ReadSequence != 0;
        }

        if (_isReading)
        {
            _lastRead++;
            _readAt = now;
            _readPace.OnBegun(_holders.Count, now);
            output.Reads.Add(_lastRead);
        }
    }
}
