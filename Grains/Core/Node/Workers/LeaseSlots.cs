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

    /// <remarks>A new granter lacks the report of the vnode's next leader, which may have failed since. So the wait
    /// begins again, but it at most doubles.</remarks>
    public void FreeHandedOver(MonoMs now)
    {
        var isGranterNew = gate.GranterSince is { } since && now - since < PermitTiming.LeaseHandoverMs;
        var extraMs = isGranterNew ? PermitTiming.LeaseHandoverMs : 0;
        while (_handedOver.TryPeek(out var first) && first.FreeAt + extraMs <= now)
        {
            gate.RemoveLease(_handedOver.Dequeue().Route, now);
        }
    }
}
