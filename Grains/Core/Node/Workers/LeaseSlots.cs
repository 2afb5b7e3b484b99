using TimeMachine.Core.Jobs;
using TimeMachine.Core.Permits;

namespace TimeMachine.Core.Node;

/// <summary>Counts running jobs against the concurrency of their routes.</summary>
internal sealed class LeaseSlots(RouteGate gate)
{
    private readonly Queue<(RouteKey Route, MonoMs FreeAt)> _handedOver = new();

    /// <summary>The slots of the leases in the vnodes that this node leads.</summary>
    public int Count { get; private set; }

    /// <summary>Called when a job leaves for its worker, or is inherited. Until then, its claim has the slot.</summary>
    public void Take(Lease lease, MonoMs now)
    {
        lease.HoldsSlot = true;
        Count++;
        gate.AddLease(lease.Id.Route, now);
    }

    public void Free(Lease lease, MonoMs now)
    {
        if (lease.HoldsSlot)
        {
            Count--;
            gate.RemoveLease(lease.Id.Route, now);
        }
    }

    /// <summary>The job runs on, so its slot stays in use until the next leader has reported it.</summary>
    public void HandOver(Lease lease, MonoMs now)
    {
        if (lease.HoldsSlot)
        {
            Count--;
            _handedOver.Enqueue((lease.Id.Route, now + PermitTiming.LeaseHandoverMs));
        }
    }

    public void FreeHandedOver(MonoMs now)
    {
        while (_handedOver.TryPeek(out var first) && MayFree(first.FreeAt, now))
        {
            gate.RemoveLease(_handedOver.Dequeue().Route, now);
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
