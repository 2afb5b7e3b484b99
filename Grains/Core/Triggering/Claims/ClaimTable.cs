using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering.Claims;

/// <summary>Keeps the slots and the timers of claims.</summary>
internal sealed class ClaimTable(TriggerContext context, RouteQueues queues)
{
    /// <summary>Below this number, stale timers are not worth a pass over all timers.</summary>
    private const int StaleTimersMin = 256;

    private readonly PriorityQueue<ClaimRecord, (long At, long Order)> _claimTimers = new();

    /// <summary>The committed claims, each with the time at which it makes its route count as slow.</summary>
    private readonly Queue<(ClaimRecord Claim, MonoMs LongAt)> _aging = new();

    private int _claimTimersMax = StaleTimersMin;

    public int TimerCount => _claimTimers.Count;

    public MonoMs NextDeadline => _claimTimers.TryPeek(out _, out var due) ? new MonoMs(due.At) : MonoMs.Never;

    public void TakeSlots(ClaimRecord claim)
    {
        claim.Slots = ClaimSlots.NodeAndGate;
        claim.Pool = queues.Shares.Take(claim.Queue!);
        CountLease(claim, change: 1);
        queues.Memory.Take(claim.Queue!, claim.Bytes);
        claim.Queue!.Uncommitted.Add(1, context.Now);
        claim.Queue.LaneRequests.OnBegun(claim);
    }

    /// <summary>Makes a proposed claim ready to be sent.</summary>
    public void OnCommitted(ClaimRecord claim)
    {
        claim.Stage = ClaimStage.Ready;
        claim.Queue!.Uncommitted.Remove(ProposalTimeOf(claim));
        queues.Pace.OnCommitted(context.Now - ProposalTimeOf(claim));
        if (claim.Queue.WaitsFor == LateReason.Herd)
        {
            queues.Unblock(claim.Queue);
        }
    }

    /// <summary>Frees the claim's slot in its route's limits, unless its response is still arriving.</summary>
    /// <exception cref="InvariantViolationException">The claim still waits for its response.</exception>
    public void FreeGate(ClaimRecord claim)
    {
        Invariant.Require(!claim.IsSending);
        if (claim.Slots != ClaimSlots.NodeAndGate || claim.IsResponseOpen)
        {
            return;
        }

        claim.Slots = ClaimSlots.Node;
        claim.Queue!.LaneRequests.OnClosed(claim);
        context.Gate.Unreserve(claim.Queue!.Key, context.Now, claim.IsWritten);
        queues.Unblock(claim.Queue);
    }

    /// <summary>Frees all slots of a claim, unless its response is still arriving.</summary>
    public void FreeSlots(ClaimRecord claim)
    {
        FreeGate(claim);
        if (!claim.HoldsSlot || claim.IsResponseOpen)
        {
            return;
        }

        claim.Slots = ClaimSlots.None;
        var queue = claim.Queue!;
        queues.Shares.Free(queue, claim.Pool);
        CountLease(claim, change: -1);
        queues.Memory.Free(queue, claim.Bytes);

        // Stale timers and forwarded outcomes may refer to the claim for much longer.
        claim.Content = JobContent.None;
        if (claim.IsLong)
        {
            queue.Standing.OnLongClaimEnded(claim.HasResponse || claim.IsPassed, context.Now);
        }

        queue.LaneRequests.OnEnded(claim);
        if (!claim.IsPassed)
        {
            claim.Window!.End(claim.Probe, claim.IsOvertaking);
        }

        queues.Unblock(queue);
    }

    /// <summary>Lets the route of a claim check its limits again.</summary>
    public void Unblock(ClaimRecord claim) => queues.Unblock(claim.Queue!);

    public void Settle(ClaimRecord claim)
    {
        FreeSlots(claim);
        claim.Stage = ClaimStage.Settled;
        claim.Group.Remove(claim);
        claim.TimerAt = default;
    }

    public void CountAsLongFrom(ClaimRecord claim, MonoMs at) => _aging.Enqueue((claim, at));

    /// <summary>Marks a route as slow when one of its claims has held a slot for too long.</summary>
    public void NoteLongClaims()
    {
        while (_aging.TryPeek(out var next) && (next.LongAt <= context.Now || !next.Claim.HoldsSlot))
        {
            _aging.Dequeue();
            if (next.Claim.HoldsSlot)
            {
                next.Claim.IsLong = true;
                next.Claim.Queue!.Standing.OnLongClaim();
            }
        }
    }

    public void SetTimer(ClaimRecord claim, MonoMs at)
    {
        claim.TimerAt = at;
        _claimTimers.Enqueue(claim, (at.Value, context.NextId()));
    }

    public ClaimRecord? TakeExpired()
    {
        while (_claimTimers.TryPeek(out var claim, out var due)
            && (due.At <= context.Now.Value || IsStale(claim, due.At)))
        {
            _claimTimers.Dequeue();
            if (!IsStale(claim, due.At))
            {
                claim.TimerAt = default;
                return claim;
            }
        }

        if (_claimTimers.Count > _claimTimersMax)
        {
            DropStaleTimers();
        }

        return null;
    }

    private void CountLease(ClaimRecord claim, int change)
    {
        if (claim.Pool == ClaimPool.Lease)
        {
            queues.VNodeLeases.Add(claim.Group.Id, claim.Queue!, change);
        }
    }

    private MonoMs ProposalTimeOf(ClaimRecord claim) => claim.SendDeadline - context.Options.SendWithinMs;

    private static bool IsStale(ClaimRecord claim, long timerAt) => claim.TimerAt.Value != timerAt;

    /// <summary>A stale timer queued after a valid one would keep its claim in memory for a minute.</summary>
    private void DropStaleTimers()
    {
        var valid = new List<(ClaimRecord, (long, long))>();
        foreach (var (claim, due) in _claimTimers.UnorderedItems)
        {
            if (!IsStale(claim, due.At))
            {
                valid.Add((claim, due));
            }
        }

        _claimTimers.Clear();
        _claimTimers.EnqueueRange(valid);
        _claimTimersMax = (2 * valid.Count) + StaleTimersMin;
    }
}
