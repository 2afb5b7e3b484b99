using TimeMachine.Core.Calls;
using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Permits;
using TimeMachine.Core.Triggering;

namespace TimeMachine.Core.Node;

/// <summary>Serves the calls of workers that extend or end their leases.</summary>
internal sealed class LeaseCalls(NodeContext node, Leases leases) : IWaiterOwner
{
    private readonly Awaited<(ulong Token, GroupId Group, ExtendLease Call, Lease? Receipt)> _extends = new();
    private readonly WorkReports _reports = new(node);

    public void Serve(ulong token, GroupId group, LeaseCall call, MonoMs now, NodeOutput output)
    {
        if (!leases.Knows(group) || !node.Clock.TryNow(group, now, out var time))
        {
            OpenCalls.Refuse(token, ErrorCode.Overloaded, output);
            return;
        }

        var lease = leases.Find(group, call.Key, call.Lease);
        if (lease is not null && !leases.KnowsRouteOf(lease, now) && NeedsRoute(call, lease))
        {
            OpenCalls.Refuse(token, ErrorCode.Overloaded, output);
            return;
        }

        node.Calls.Open();
        if (call is EndLease end)
        {
            var isTimedOut = lease is not null && leases.HasTimedOut(lease, now, time);
            leases.Settle(group, lease, _reports.CommandOf(end, lease, now, time, isTimedOut), token, now, output);
            return;
        }

        var extend = (ExtendLease)call;
        var leaseMs = Math.Min(extend.LeaseMs, RouteLimits.LeaseMsMax);

        // The lease must not lapse while the call waits. Only a leader that is confirmed afterwards may say whether it
        // is delayed or lost, and the next leader must find the receipt and the length in the log.
        var view = Renew(lease, now, time);
        var isReceipt = view is not null && leases.ClaimOf(lease!).AwaitsReceipt;
        var receipt = isReceipt ? lease : null;
        receipt?.OpenReceiptCount += 1;
        var waiter = new Waiter(this, _extends.Add((token, group, extend, receipt)));
        var isOpen = view is { Status: not LeaseStatus.TimedOut };
        var note = isOpen && extend.Note?.AddsTo(leases.ClaimOf(lease!).Note) == true ? extend.Note : null;
        if (isReceipt || note is not null || (isOpen && view!.LeaseMs < leaseMs))
        {
            var command = new ExtendClaim
            {
                Time = time,
                Key = call.Key,
                Claim = call.Lease.Claim,
                LeaseMs = leaseMs,
                Note = note,
            };
            node.Proposer.Add(node.Replicas[group], command, waiter, now, output);
        }
        else if (node.Reader.Begin(group, waiter) is var refusal and not ErrorCode.None)
        {
            waiter.Answer(new JobAnswer(refusal), now, output);
        }
    }

    public void OnResult(ulong token, in JobAnswer answer, MonoMs now, NodeOutput output)
    {
        var (call, group, extend, receipt) = _extends.Take(token);
        receipt?.OpenReceiptCount -= 1;
        node.Calls.Answer(call, answer.IsOk ? EndExtend(group, extend, now, output) : answer, output);
    }

    /// <summary>The route decides whether a job may begin, and how it ends. A running job can go on without it.
    /// </summary>
    private bool NeedsRoute(LeaseCall call, Lease lease) => call is EndLease || leases.ClaimOf(lease).AwaitsReceipt;

    private JobAnswer EndExtend(GroupId group, ExtendLease extend, MonoMs now, NodeOutput output)
    {
        if (!leases.Knows(group) || !node.Clock.TryNow(group, now, out var time))
        {
            return new JobAnswer(ErrorCode.NotLeader);
        }

        var lease = leases.Find(group, extend.Key, extend.Lease);
        if (Renew(lease, now, time) is not { } view)
        {
            return new JobAnswer(ErrorCode.TooLate);
        }

        if (leases.ClaimOf(lease!).AwaitsReceipt)
        {
            // The call came while a lapse was proposed, and that proposal has failed. The next try commits the receipt.
            return new JobAnswer(ErrorCode.Overloaded);
        }

        if (view.Status != LeaseStatus.TimedOut && extend.Note?.Sequence > (leases.ClaimOf(lease!).Note?.Sequence ?? 0))
        {
            // The lease seemed over when the call came, so its progress was not stored. The next try stores it.
            return new JobAnswer(ErrorCode.Overloaded);
        }

        if (lease!.BeginsWithReceipt)
        {
            // If this response is lost, the worker needs time to ask another node before it can begin.
            lease.Deadline += PullTiming.ArrivalMs;
            Leases.Begin(lease, time, now, output);
        }

        return new JobAnswer(ErrorCode.None) { Body = view };
    }

    /// <summary>Renews a lease for its stored length.</summary>
    /// <returns>Null if it is lost.</returns>
    private LeaseView? Renew(Lease? lease, MonoMs now, UnixMs time)
    {
        if (lease is null || lease.IsLapsing)
        {
            return null;
        }

        lease.IsAtWorker = true;
        lease.RenewedAtRunMs = null;
        var claim = leases.ClaimOf(lease);
        if (claim.AwaitsReceipt && !MayBegin(lease, now, time))
        {
            // The clocks were set back or the route has closed since the job left. It will be released.
            return null;
        }

        if (leases.HasTimedOut(lease, now, time))
        {
            // A job that has not begun will be released, and must not pay for the wait.
            return claim.AwaitsReceipt ? null : new LeaseView(LeaseStatus.TimedOut, LeaseMs: 0);
        }

        var deadline = now + (claim.AwaitsReceipt ? PullTiming.ReceiptMs : PermitTiming.Waited(claim.LeaseMs));
        if (deadline > lease.Deadline)
        {
            lease.Deadline = deadline;
        }

        return new LeaseView(claim.IsStopped ? LeaseStatus.Cancelled : LeaseStatus.Held, claim.LeaseMs);
    }

    /// <summary>Unlike a request, a receipt cannot wait for its time. It may reach a new leader whose reading of the
    /// clocks is slightly behind, so it may be slightly early.</summary>
    private bool MayBegin(Lease lease, MonoMs now, UnixMs time)
    {
        var due = lease.Due - PullTiming.EarlyReceiptMsMax;
        return node.Trigger.Policy.CheckStart(lease.Id.Route, due, time, now) == AttemptStart.Allowed;
    }
}
