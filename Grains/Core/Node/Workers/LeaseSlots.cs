using TimeMachine.Core.Jobs;
using TimeMachine.Core.Permits;

namespace TimeMachine.Core.Node;

/// <summary>Counts running jobs against the concurrency of their routes.</summary>
internal sealed class LeaseSlots(RouteGate gate)
{
    private readonly Dictionary<(GroupId Group, CommandNumber Claim), (RouteKey Route, MonoMs FreeAt)> _handedOver = [];

    /// <summary>The handed-over leases in the order of their times, including those that were freed early.</summary>
    private readonly Queue<(GroupId Group, CommandNumber Claim, MonoMs FreeAt)> _timers = new();

    /// <summary>The slots of the leases in the vnodes that this node leads.</summary>
    public int Count { get; private set; }

    /// <summary>Called when a job leaves for its worker, or is inherited. Until then, its claim has the slot.</summary>
    public void Take(Lease lease, MonoMs now)
    {
        lease.HoldsSlot = true;
        Count++;
        gate.AddLease(lease.Id.Route, now);
        FreeIfHandedOver(lease.Group, lease.Id.Claim, now);
    }

    public void Free(Lease lease, MonoMs now)
    {
        if (lease.HoldsSlot)
        {
            Count--;
            gate.RemoveLease(lease.Id.Route, now);
        }
    }

    /// <summary>The job runs on, so its slot stays in use until it ends or the next leader has reported it.
    /// </summary>
    public void HandOver(Lease lease, MonoMs now)
    {
        if (lease.HoldsSlot)
        {
            Count--;
            var freeAt = now + PermitTiming.LeaseHandoverMs;
            _handedOver.Add((lease.Group, lease.Id.Claim), (lease.Id.Route, freeAt));
            _timers.Enqueue((lease.Group, lease.Id.Claim, freeAt));
        }
    }

    /// <summary>Frees the slot of a lease that was handed over, because it has ended or has come back.</summary>
    public void FreeIfHandedOver(GroupId group, CommandNumber claim, MonoMs now)
    {
        if (_handedOver.Remove((group, claim), out var slot))
        {
            gate.RemoveLease(slot.Route, now);
        }
    }

    /// <summary>Frees the slots that their next leaders have had time to report.</summary>
    public void FreeHandedOver(MonoMs now)
    {
        while (_timers.TryPeek(out var first) && MayFree(first.FreeAt, now))
        {
            _timers.Dequeue();
            if (_handedOver.TryGetValue((first.Group, first.Claim), out var slot) && slot.FreeAt == first.FreeAt)
            {
                FreeIfHandedOver(first.Group, first.Claim, now);
            }
        }
    }

    /// <summary>A new granter lacks the report of the vnode's next leader, which may have failed since. So a slot is
    /// held for up to twice as long while the granter is new or silent.</summary>
    private bool MayFree(MonoMs freeAt, MonoMs now)
    {
        var isGranterSteady = gate.ConfirmedBy >= freeAt && now - gate.GranterSince >= PermitTiming.LeaseHandoverMs;
        return isGranterSteady || now - freeAt >= PermitTiming.LeaseHandoverMs;
    }
}
