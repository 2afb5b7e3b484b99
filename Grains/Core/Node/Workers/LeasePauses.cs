using TimeMachine.Core.Permits;

namespace TimeMachine.Core.Node;

/// <summary>Keeps leases from lapsing because this node has stood still, or a worker's process beside it. It also ends
/// the leases of a process that has ended.</summary>
/// <remarks>It runs before <see cref="Leases"/> in each turn, so that no lease lapses in the first turn after a stall.
/// </remarks>
internal sealed class LeasePauses(NodeContext node, Leases leases) : Duty
{
    /// <summary>While there are leases, the node has a turn at least this often.</summary>
    private const int TurnEveryMs = 400;

    /// <summary>A longer gap between two turns is a stall.</summary>
    private const int StallMs = 600;

    private const int ReadEveryMs = 100;

    /// <summary>Each reading of a process that stands still keeps its leases for this time.</summary>
    private const int KeepMs = 1_000;

    /// <summary>Covers the steps of a process's clock.</summary>
    private const int RunMarginMs = 2_000;

    private MonoMs _turnAt;
    private MonoMs _readAt;

    private bool WatchesStalls => !node.Options.SkipsTime && leases.Open.Count > 0;

    public override MonoMs NextDeadline(MonoMs now) => WatchesStalls ? _turnAt + TurnEveryMs : MonoMs.Never;

    public override void Advance(MonoMs now, NodeOutput output)
    {
        var gapMs = now - _turnAt;
        _turnAt = now;
        if (WatchesStalls && gapMs > StallMs)
        {
            GiveBack(gapMs, now);
        }

        if (node.Options.WorkerProcesses is { } processes && now >= _readAt + ReadEveryMs)
        {
            _readAt = now;
            FollowProcesses(processes, now);
        }
    }

    /// <summary>No worker could renew its lease during the stall. The leases do not begin again, because those of a
    /// dead worker must still lapse on a node that stalls often.</summary>
    private void GiveBack(long stallMs, MonoMs now)
    {
        foreach (var lease in leases.Open)
        {
            if (leases.Knows(lease.Group) && leases.ClaimOf(lease) is { AwaitsReceipt: false } claim)
            {
                lease.KeepUntil(MonoMs.Min(lease.Deadline + stallMs, now + PermitTiming.Waited(claim.LeaseMs)));
            }
        }
    }

    private void FollowProcesses(IWorkerProcesses processes, MonoMs now)
    {
        foreach (var lease in leases.Open)
        {
            // New leases are skipped: most jobs end sooner, and one read keeps a process under observation for seconds.
            var isYoung = now - lease.HandedTo?.At < ReadEveryMs;
            if (!isYoung && leases.Knows(lease.Group) && leases.ClaimOf(lease).Note?.Process is { } process
                && processes.Read(process) is { } reading)
            {
                Follow(lease, reading, now);
            }
        }
    }

    /// <summary>The lease of a living process lasts its length on that process's clock. So a breakpoint costs no lease,
    /// but a lease that a running process no longer renews still lapses.</summary>
    private void Follow(Lease lease, ProcessReading reading, MonoMs now)
    {
        if (reading.HasEnded)
        {
            leases.LapseNow(lease, now);
            return;
        }

        lease.RenewedAtRunMs ??= reading.RunMs;
        var isUsedUp = reading.RunMs - lease.RenewedAtRunMs >= leases.ClaimOf(lease).LeaseMs + RunMarginMs;
        if (!isUsedUp && !HasTimedOut(lease, now))
        {
            lease.KeepUntil(now + KeepMs);
        }
    }

    private bool HasTimedOut(Lease lease, MonoMs now) =>
        node.Clock.TryNow(lease.Group, now, out var time) && leases.HasTimedOut(lease, now, time);
}
