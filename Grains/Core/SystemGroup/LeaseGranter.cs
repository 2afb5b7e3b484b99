using TimeMachine.Core.Jobs;
using TimeMachine.Core.Routes;

namespace TimeMachine.Core.SystemGroup;

/// <summary>
/// Divides the limits of the routes among the nodes: runs with the leader of the system group. The applied records are
/// the most that anyone may hold; a raise is told when its record is applied, a record is lowered when its holder holds
/// less or its lease is surely over. So a new leader loses nothing by taking all records as just granted. One owner.
/// </summary>
/// <remarks>A lease is prolonged only after a read of the group begun after its request, so no deposed leader prolongs
/// it or confirms a route table behind the back of its successor. The work is that of the shares that change.</remarks>
public sealed partial class LeaseGranter
{
    private const int ReadAgainMs = 1_000;
    private const int ProposeAgainMs = 1_000;
    private const int DeafMs = 3_000;
    private const int ForgetMs = 60_000;
    private const int IdleMs = 100;

    private readonly RouteTable _routes;
    private readonly NodeRegistry _nodes;
    private readonly LeaseBook _book;
    private readonly RevisionTracker _revisions;
    private readonly LevelTracker _levels;
    private readonly List<LeaseHolder> _holders = [];
    private readonly List<LeaseResponse> _refusals = [];
    private readonly Dictionary<NodeId, MonoMs> _heardAt = [];
    private Term _term;
    private MonoMs _electedAt;
    private ulong _lastRead;
    private bool _isReading;
    private MonoMs _readAt;

    /// <summary>Whether it grants; one that does not has nothing to do on its own.</summary>
    public bool IsLeading { get; private set; }

    /// <summary>How often a route's limit was divided: a measure of the work.</summary>
    public long PlanCount { get; private set; }

    /// <summary>Makes a granter that does not lead.</summary>
    /// <param name="machine">The node's replica of the system group.</param>
    public LeaseGranter(SystemStateMachine machine)
    {
        _routes = machine.Routes;
        _nodes = machine.Nodes;
        _book = machine.Leases;
        _revisions = new RevisionTracker(machine.Nodes);
        _levels = new LevelTracker(machine);
    }

    /// <summary>When to call <see cref="Advance"/> if nothing else happens.</summary>
    public MonoMs NextDeadline(MonoMs now)
    {
        if (!IsLeading)
        {
            return new MonoMs(_refusals.Count > 0 ? now.Value : long.MaxValue);
        }

        var next = now + IdleMs;
        if (_timers.TryPeek(out _, out var timer) && timer.At < next.Value)
        {
            next = new MonoMs(Math.Max(timer.At, now.Value + 1));
        }

        return Earlier(next, NextNews(now));
    }

    /// <summary>This node leads the system group, and the first entry of its term is applied.</summary>
    public void OnElected(Term term, MonoMs now)
    {
        Reset();
        IsLeading = true;
        _term = term;
        _electedAt = now;
        var routes = new List<RouteKey>(_book.Routes);
        routes.Sort();
        foreach (var route in routes)
        {
            foreach (var record in _book.Of(route))
            {
                var leases = LeasesOf(route);
                var share = leases.ShareOf(HolderOf(record.Node, record.Session, now));
                share.Inherit(
                    new LeaseAmount(record.Slots, record.Rate), now + LeaseTiming.Waited(LeaseTiming.LeaseMs));
                Open(share);
                Queue(leases);
            }
        }
    }

    /// <summary>This node leads no longer. Awaited revisions are forgotten: their callers ask the new leader.</summary>
    public void OnDeposed()
    {
        Reset();
        IsLeading = false;
    }

    /// <summary>Takes a holder's request.</summary>
    public void OnRequest(LeaseRequest request, MonoMs now)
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
    }

    /// <summary>A route was written or removed: its limits may be others.</summary>
    public void OnRouteChanged(RouteKey route)
    {
        if (_leases.TryGetValue(route, out var leases))
        {
            Queue(leases);
        }
    }

    /// <summary>The answer to a read of <see cref="GranterOutput.Reads"/>.</summary>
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
            holder.ReadySequence = isProven ? holder.ReadSequence : holder.ReadySequence;
            holder.ReadSequence = 0;
        }
    }

    /// <summary>The proposal was refused; it is made again.</summary>
    public void OnProposalRefused() => _proposeAt = null;

    /// <summary>How long nothing was heard of a node, in ms: for the admission of a new incarnation.</summary>
    /// <returns>0 if this node does not lead.</returns>
    public long SilentMs(NodeId node, MonoMs now)
    {
        if (!IsLeading)
        {
            return 0;
        }

        return now - (_heardAt.TryGetValue(node, out var heardAt) ? heardAt : _electedAt);
    }

    /// <summary>Reports the token when a change of a route is in force: each node confirmed it, or none that did not
    /// can still claim or send by the old one.</summary>
    /// <param name="token">Comes back in <see cref="GranterOutput.InForce"/>.</param>
    /// <param name="revision">The revision of the change.</param>
    /// <param name="now">The present: the change is applied.</param>
    /// <param name="fenceMs">For how long a silent node may still work by what was before, in ms.</param>
    public void AwaitRevision(ulong token, CommandNumber revision, MonoMs now, long fenceMs) =>
        _revisions.Await(token, revision, now, fenceMs);

    /// <summary>The revision that the route tables of all nodes have reached, as far as this leader knows.</summary>
    public CommandNumber RouteFloor(MonoMs now) =>
        _revisions.Floor(now, SilentMs, LeaseTiming.FenceMs) ?? CommandNumber.None;

    /// <summary>Grants, asks for reads, answers.</summary>
    /// <param name="now">The present.</param>
    /// <param name="output">Is appended to; its proposal is replaced.</param>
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
        _revisions.Advance(now, SilentMs, output.InForce);
        output.Raise = _levels.Propose(now);
    }

    private void Reset()
    {
        _holders.Clear();
        _heardAt.Clear();
        _revisions.Clear();
        _levels.Clear();
        _leases.Clear();
        _queue.Clear();
        _timers.Clear();
        _changed.Clear();
        _isReading = false;
        _pending = null;
        _proposeAt = null;
        _lastNumber = 0;
    }

    private LeaseHolder HolderOf(NodeId node, ulong session, MonoMs now)
    {
        foreach (var known in _holders)
        {
            if (known.Is(node, session))
            {
                return known;
            }
        }

        var holder = new LeaseHolder(node, session, now);
        _holders.Add(holder);
        _holders.Sort(static (left, right) => left.Order(right));
        return holder;
    }

    private void Refuse(LeaseRequest request, ErrorCode code) => _refusals.Add(new LeaseResponse
    {
        Node = request.Node,
        Session = request.Session,
        Sequence = request.Sequence,
        Code = code,
    });

    private void Take(LeaseHolder holder, LeaseRequest request, MonoMs now)
    {
        if (IsLeaseOver(holder, now))
        {
            // What it wants counts from now on, as that of a new holder.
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
            var leases = LeasesOf(demand.Route);
            leases.ShareOf(holder).Say(demand, now);
            Queue(leases);
        }
    }

    private void AskForRead(MonoMs now, GranterOutput output)
    {
        var isLost = _isReading && now - _readAt >= ReadAgainMs;
        if (_isReading && !isLost)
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
            output.Reads.Add(_lastRead);
        }
    }
}
