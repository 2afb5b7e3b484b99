using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Peers;
using TimeMachine.Core.Permits;
using TimeMachine.Core.Triggering.Claims;
using TimeMachine.Core.Triggering.Due;

namespace TimeMachine.Core.Triggering;

/// <summary>
/// Turns due jobs into attempts, for the vnodes that this node leads. The methods follow the life of a job:
/// <list type="number">
/// <item>Due: <see cref="DueJobs"/> finds it and puts it into its route's queue.</item>
/// <item>Admitted: <see cref="Admission"/> finds that the route can send it now.</item>
/// <item>Claimed: <see cref="OpenClaims"/> proposes a claim, and a majority commits it.</item>
/// <item>Sent: the sender connects, asks <see cref="BeginSend"/>, and writes the request once.</item>
/// <item>Settled: the attempt's outcome is committed. The job is finished, or waits for a retry.</item>
/// </list>
/// </summary>
/// <remarks>
/// A claim precedes each send, so that the log orders sends and cancels. If a cancel is committed
/// first, the claim is refused and nothing is sent. A leader that was replaced cannot commit a claim. And after a
/// crash, the next leader knows which jobs may have been sent.
/// <para>All state here is derived; the replicated state is authoritative. A sweep finds lost jobs again, and the state
/// machine refuses wrong commands. A node has one engine, and one thread uses it.</para>
/// </remarks>
public sealed class TriggerEngine
{
    private readonly TriggerContext _context;
    private readonly LedGroups _groups;
    private readonly TurnBuffer _buffer;
    private readonly RouteQueues _queues;
    private readonly DueJobs _due;
    private readonly OpenClaims _claims;
    private readonly Admission _admission;
    private MonoMs _nextDeadline;

    /// <summary>Creates an engine that leads no group. <paramref name="seed"/> determines the jitter of retries and
    /// sweeps.</summary>
    public TriggerEngine(
        TriggerOptions options, ulong seed, RouteTable routes, RouteGate gate, DueClock clock, PeerView peers)
    {
        // Each part calls only parts that are created before it.
        _context = new TriggerContext(options, seed, routes, gate, clock, peers);
        _groups = new LedGroups(_context);
        _buffer = new TurnBuffer(_context);
        _queues = new RouteQueues(_context);
        _due = new DueJobs(_context, _groups, _buffer, _queues);
        Hours = new RouteHours(_context, _queues);
        Policy = new AttemptPolicy(_context, Hours);
        _claims = new OpenClaims(_context, _buffer, _queues, _due, Policy);
        _admission = new Admission(_context, _buffer, _queues, _due, _claims);
        Pull = new PullRoutes(_context, _queues, _due.Waiting, _claims);
    }

    /// <summary>Totals since the start.</summary>
    public TriggerCounters Counters => _context.Counters;

    /// <summary>Whether the node is shutting down. It then makes no new claims, and finishes the open ones.</summary>
    public bool IsStopping { get; set; }

    /// <summary>The number of unclaimed jobs in memory.</summary>
    public int PendingCount => _due.Waiting.Count;

    /// <summary>The number of due jobs that wait for admission.</summary>
    public int QueuedCount => _due.Waiting.QueuedCount;

    /// <summary>The number of claims that hold a slot of the node.</summary>
    public int ClaimCount => _queues.Shares.ClaimCount;

    /// <summary>How many of these claims are for webhooks.</summary>
    public int WebhookCount => _queues.Shares.WebhookCount;

    /// <summary>The size of the metas of these claims.</summary>
    public long ClaimBytes => _queues.Memory.Bytes;

    /// <inheritdoc cref="PullRoutes.LeaseCount"/>
    public int LeaseCount => Pull.LeaseCount;

    /// <inheritdoc cref="PullRoutes.LeasesByRoute"/>
    public IReadOnlyDictionary<RouteKey, int> LeasesByRoute => Pull.LeasesByRoute;

    /// <summary>Whether this node has a claim from an earlier term whose outcome is not applied yet. An outcome stops
    /// counting after <see cref="TriggerOptions.ForwardTries"/>.</summary>
    public bool HasOpenHere => _claims.Deposed.HasOpenHere;

    /// <summary>When <see cref="Advance"/> must be called again, unless an input arrives earlier.</summary>
    public MonoMs NextDeadline => _context.HasNews ? _context.Now : _nextDeadline;

    public RouteHours Hours { get; }

    /// <summary>Like <see cref="NextDeadline"/>, but the checks of idle groups wait for another turn.</summary>
    internal MonoMs RestingDeadline => _context.HasNews ? _context.Now : FindNextDeadline(isResting: true);

    internal AttemptPolicy Policy { get; }

    /// <summary>The jobs of pull routes leave through this part instead of the sender.</summary>
    internal PullRoutes Pull { get; }

    /// <summary>The claims of this node's earlier terms.</summary>
    internal DeposedClaims Deposed => _claims.Deposed;

    /// <summary>The timers of claims in memory, including stale ones.</summary>
    internal int ClaimTimerCount => _claims.TimerCount;

    /// <inheritdoc cref="HerdPace.UncommittedMax"/>
    internal long HerdOpenMax => _queues.Pace.UncommittedMax;

    internal ThreadLoad Load => _queues.Pace.Load;

    /// <summary>Queues the due jobs, admits them and proposes their claims. Clears and fills the output.</summary>
    public void Advance(MonoMs now, TriggerOutput output)
    {
        if (now > _context.Now)
        {
            _context.Now = now;
        }

        output.Clear();
        _context.HasNews = false;
        _buffer.MaintenanceLeft = _context.Options.RefileBatch;
        _groups.ReadClocks();
        _claims.RunTimers();

        // Due.
        _due.RunTimers();
        foreach (var id in _due.Waiting.TurnWheel())
        {
            if (!_due.Waiting.TryAdvance(id))
            {
                // The job is already queued, so this timer marks its expiry.
                _admission.EndIfExpired(id);
            }
        }

        _due.ReadOverflows();

        // Admitted.
        if (!IsStopping)
        {
            _admission.AdmitAll();
        }

        // Outputs the proposals that are ready, the scan requests, and the committed claims for the sender.
        _buffer.Flush(output, areJobsQueued: QueuedCount > 0);
        _claims.Deposed.Flush(output);
        _nextDeadline = FindNextDeadline(isResting: false);
    }

    /// <summary>Handles the effects of applied entries, in order. Effects of another term are ignored.</summary>
    public void OnEffects(GroupId groupId, Term term, ReadOnlySpan<JobEffect> effects, MonoMs now)
    {
        NoteInput(now);
        if (_groups.Find(groupId) is not { } group || group.Term != term)
        {
            return;
        }

        _due.OnApplied(group);
        foreach (ref readonly var effect in effects)
        {
            OnEffect(group, effect);
        }
    }

    private void OnEffect(LedGroup group, in JobEffect effect)
    {
        switch (effect.Kind)
        {
            case JobEffectKind.Armed:
                _due.OnArmed(group, effect);
                break;
            case JobEffectKind.Disarmed:
                _due.OnGone(group, effect);
                OpenClaims.OnDisarmed(group, effect);
                break;
            case JobEffectKind.Claimed:
                _due.OnGone(group, effect);
                _claims.OnClaimed(group, effect);
                break;
            case JobEffectKind.ClaimRefused:
                _claims.OnRefused(group, effect);
                break;
            case JobEffectKind.Settled:
                _claims.OnSettled(group, effect);
                break;
            case JobEffectKind.Stopped:
                _claims.OnStopped(group, effect);
                break;
            default:
                Invariant.Fail("unknown effect");
                break;
        }
    }

    /// <summary>Gets the request of a committed claim, so that the sender can connect. Nothing may be written before
    /// <see cref="BeginSend"/> allows it.</summary>
    /// <returns>False if the claim is over.</returns>
    public bool TryPrepareSend(GroupId groupId, CommandNumber claim, out SendRequest send)
    {
        var ready = FindReady(groupId, claim);
        send = ready?.ToRequest() ?? default;
        return ready is not null;
    }

    /// <summary>Decides, right before the first byte, whether a prepared request may be written. After
    /// <see cref="SendDecision.Write"/>, the caller writes it once and calls <see cref="OnAttemptEnded"/>.</summary>
    /// <remarks><paramref name="isStillLeader"/> means that this node is the Raft leader in <see cref="TermOf"/>, and
    /// that a quorum has recently confirmed it. The caller must read <paramref name="now"/> after its last
    /// wait.</remarks>
    public SendAnswer BeginSend(GroupId groupId, CommandNumber claim, bool isStillLeader, MonoMs now)
    {
        NoteInput(now);
        return FindReady(groupId, claim) is { } ready ? _claims.BeginSend(ready, isStillLeader) : SendAnswer.No;
    }

    /// <summary>Called when a written request has reached its timeout. Returns how much longer the sender waits, in ms,
    /// before it calls again; 0 if the attempt has timed out.</summary>
    public int ExtendTimeout(GroupId groupId, CommandNumber claim, MonoMs now)
    {
        NoteInput(now);
        return FindOpen(groupId, claim) is { IsSending: true } record ? _claims.ExtendTimeout(record) : 0;
    }

    /// <summary>Proposes the outcome of an attempt. Ignores attempts that have already ended.</summary>
    public void OnAttemptEnded(GroupId groupId, CommandNumber claim, in AttemptResult result, MonoMs now)
    {
        NoteInput(now);
        if (FindOpen(groupId, claim) is { } record)
        {
            _claims.OnAttemptEnded(record, result);
        }
    }

    /// <summary>Frees the slots of an attempt whose response has ended. Called once after a result with
    /// <see cref="AttemptResult.IsResponseOpen"/>.</summary>
    public void OnAttemptClosed(GroupId groupId, CommandNumber claim, MonoMs now)
    {
        NoteInput(now);
        _claims.OnResponseClosed(groupId, claim);
    }

    /// <summary>Makes the next <see cref="Advance"/> propose the waiting outcomes, so that they share a sync.</summary>
    public void HastenOutcomes() => _buffer.Hasten();

    /// <summary>Called when a proposal was refused or overwritten, so that none of its commands takes effect.</summary>
    public void OnProposalFailed(GroupId groupId, long proposalId, MonoMs now)
    {
        NoteInput(now);
        if (_groups.Find(groupId) is { } group)
        {
            _claims.OnProposalFailed(group, proposalId);
        }
    }

    /// <summary>Returns whether a scan's result is still needed. The scan may have timed out, or the leadership may
    /// have ended.</summary>
    public bool IsAwaited(in ScanRequest request) =>
        _groups.Find(request.Group) is { } group && group.Scans.IsOpen(request.Id);

    /// <summary>Handles the result of a scan. Ignores results that are no longer needed.</summary>
    public void OnScanned(in ScanAnswer answer, MonoMs now)
    {
        NoteInput(now);
        _groups.Find(answer.Group)?.Scans.OnAnswer(answer);
    }

    /// <summary>Unblocks a route that has changed or received a larger permit. Without this call, the route is checked
    /// again after <see cref="TriggerOptions.BlockedRetryMs"/>.</summary>
    public void OnRouteChanged(RouteKey route, MonoMs now)
    {
        NoteInput(now);
        _queues.OnRouteChanged(route);
    }

    /// <summary>Reads all routes again, because a snapshot does not say which of them have changed.</summary>
    public void OnRoutesReplaced()
    {
        _context.HasNews = true;
        _queues.OnRoutesReplaced();
    }

    /// <summary>Begins to lead a group whose replica has applied the first entry of its term. <paramref name="state"/>
    /// is the state after that entry; <see cref="OnEffects"/> receives all later changes.</summary>
    public void OnLeading(
        GroupId groupId, Term term, LeadingState state, ReadOnlySpan<NodeId> voterNodes, MonoMs now)
    {
        OnLeadingEnded(groupId, now);
        var group = _groups.Add(groupId, term, voterNodes, state.DueFloor);
        group.IsHandedOver = state.IsHandedOver;
        group.Predecessor = state.Predecessor;
        _claims.Inherited.Inherit(group, state.OpenClaims);
        _due.OnLeading(group, state, now);
    }

    /// <summary>Handles an earlier leader's report of open attempts, so that this node does not repeat them.</summary>
    public void OnOpenElsewhere(GroupId groupId, ReadOnlySpan<CommandNumber> claims, MonoMs now)
    {
        NoteInput(now);
        if (_groups.Find(groupId) is { } group)
        {
            _claims.Inherited.OnOpenElsewhere(group, claims);
        }
    }

    /// <summary>Follows the recipients' responses, and the claims of this node's earlier terms. Called for each entry
    /// that a replica applies, whether it leads or not, before <see cref="OnEffects"/>. <paramref name="entryTerm"/> is
    /// the entry's own term.</summary>
    public void OnApplied(GroupId groupId, Term entryTerm, ReadOnlySpan<JobEffect> effects, MonoMs now)
    {
        _context.Responses.OnApplied(effects, now);
        if (!_claims.Deposed.IsEmpty)
        {
            NoteInput(now);
            _claims.Deposed.OnApplied(groupId, entryTerm, effects);
        }
    }

    /// <summary>Called for each group of <see cref="TriggerOutput.OpenHere"/> whose leader this node does not know.
    /// The outcomes of its attempts then wait for the next leader.</summary>
    public void OnLeaderUnknown(GroupId groupId) => _claims.Deposed.OnLeaderUnknown(groupId);

    /// <summary>Sets the nodes whose clocks decide when a group's jobs are due.</summary>
    public void OnVotersChanged(GroupId groupId, ReadOnlySpan<NodeId> voterNodes, MonoMs now)
    {
        NoteInput(now);
        _groups.SetVoters(groupId, voterNodes);
    }

    /// <summary>Moves a group's floors of finished jobs again at its next timer, which is within a second.</summary>
    public void HastenRetention(GroupId groupId, MonoMs now) => _groups.Find(groupId)?.NextFinishedFloorAt = now;

    /// <summary>Stops sending a group's jobs. Open attempts continue; their outcomes go to the new leader.</summary>
    public void OnLeadingEnded(GroupId groupId, MonoMs now)
    {
        NoteInput(now);
        if (_groups.Find(groupId) is { } group)
        {
            _groups.Remove(group);
            _due.OnLeadingEnded(group);
            _claims.OnLeadingEnded(group);
        }
    }

    /// <summary>Returns the term in which this node leads a group; 0 if it does not.</summary>
    public Term TermOf(GroupId groupId) => _groups.Find(groupId)?.Term ?? default;

    /// <summary>Returns the time at which a group's sweeps begin. Only jobs in backlogs can be due before it.</summary>
    public UnixMs WatermarkOf(GroupId groupId) => _groups.Find(groupId)?.Watermark ?? default;

    /// <summary>Counts the late jobs. Visits every route, and every job of vnodes that cannot make claims.</summary>
    public LateJobs FindLate() => new LateJobCounter(_context, _groups, _queues, _due.Waiting).Count();

    /// <summary>Returns the ids of a database's routes whose recipients accept nothing at the moment.</summary>
    public List<string> HeldRoutesOf(string database) =>
        ListHeld().FindAll(route => route.Database == database).ConvertAll(static route => route.Id);

    /// <summary>Returns the held routes of all databases.</summary>
    public List<RouteKey> ListHeld()
    {
        var held = new List<RouteKey>();
        foreach (var queue in _queues.All)
        {
            if (queue.Window.IsHeld)
            {
                held.Add(queue.Key);
            }
        }

        return held;
    }

    /// <summary>Returns the due time of the oldest job that waits for a worker of a route; null if none does.</summary>
    public UnixMs? OldestDueOf(RouteKey route) => Pull.SupplyOf(route) is { Count: > 0 } jobs ? jobs.OldestDue : null;

    /// <summary>Returns the send time of the last job that a route's recipient accepted from this node. Returns 0 if it
    /// has accepted none since the route last changed.</summary>
    public UnixMs AcceptedSentAt(RouteKey route) => _queues.Find(route)?.Window.AcceptedSentAt ?? default;

    /// <inheritdoc cref="LaneDelays.WaitMsOf"/>
    public long LaneWaitMsOf(RouteKey route, JobKey job, MonoMs now) =>
        _queues.Find(route)?.Window.Lanes.WaitMsOf(job, now) ?? 0;

    /// <summary>Returns the memory of the lanes that fail or wait. All other lanes are only rows.</summary>
    public long CountLaneBytes(MonoMs now)
    {
        var bytes = 0L;
        foreach (var queue in _queues.All)
        {
            bytes += queue.FailingLanes.CountBytes(now) + queue.Window.Lanes.CountBytes(now);
        }

        return bytes;
    }

    /// <inheritdoc cref="TurnBuffer.WithRetention"/>
    public JobCommand WithRetention(JobCommand command) => _buffer.WithRetention(command);

    /// <inheritdoc cref="TurnBuffer.RetentionOf(string, UnixMs)"/>
    public DatabaseTerms RetentionOf(string database, UnixMs time) => _buffer.RetentionOf(database, time);

    private ClaimRecord? FindOpen(GroupId groupId, CommandNumber claim) =>
        _claims.Deposed.Find(groupId, claim) ?? _groups.Find(groupId)?.FindClaim(claim);

    private ClaimRecord? FindReady(GroupId groupId, CommandNumber claim) =>
        _groups.Find(groupId)?.FindClaim(claim) is { Stage: ClaimStage.Ready } ready ? ready : null;

    private void NoteInput(MonoMs now)
    {
        _context.HasNews = true;
        if (now > _context.Now)
        {
            _context.Now = now;
            _groups.ReadClocks();
        }
    }

    private MonoMs FindNextDeadline(bool isResting)
    {
        var latest = _buffer.ProposeAt ?? _context.Now + _context.Options.QuietSweepMs;
        var next = MonoMs.Min(latest, _due.NextDeadline(isResting), _admission.NextDeadline, _claims.NextDeadline);
        return next > _context.Now ? next : _context.Now + 1;
    }
}
