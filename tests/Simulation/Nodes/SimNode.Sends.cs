using TimeMachine.Core.Jobs;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Triggering;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Recipients;

namespace TimeMachine.Simulation.Nodes;

/// <content>The sender: connects, asks whether it may write, writes once, and reports the outcome.</content>
public sealed partial class SimNode
{
    /// <summary>Allocates a slot of the log.</summary>
    internal const int PrepareWork = 1;

    /// <summary>Completes the work of a background thread.</summary>
    internal const int BackgroundWork = 2;

    /// <summary>A read in the background has ended.</summary>
    internal const int FetchWork = 8;

    private const int AskWork = 3;
    private const int RefusedWork = 4;
    private const int ClosedWork = 5;
    private const int AnswerWork = 6;
    private const int CloseWork = 7;
    private long _sendsReleased;

    /// <inheritdoc/>
    public void OnWork(int kind, long argument, object? payload)
    {
        if (_loop is null)
        {
            return;
        }

        try
        {
            Do(_loop, kind, argument, payload);
        }
        catch (SimulatedCrashException)
        {
            Invariant.Require(Host.IsDying);
        }

        Turn();
    }

    private void Do(NodeLoop loop, int kind, long argument, object? payload)
    {
        switch (kind)
        {
            case PrepareWork:
                loop.OnPrepared((int)argument, Host.LogDisk.TryPrepare((int)argument));
                break;
            case BackgroundWork:
                _background.End((BackgroundKind)argument);
                break;
            case FetchWork:
                _background.EndFetch((Action)payload!);
                break;
            case AskWork:
                _sendsReleased = loop.Core.Trigger.Counters.SendsReleased;
                loop.AskToWrite((Attempt)payload!);
                break;
            case RefusedWork:
                var route = ((Attempt)payload!).Request.Route.Key.ToString();
                NoteFailure(route, asksForTime: false);
                _observer.Jobs.ConnectionRefused(Id, route);
                EndUnwritten(loop.Core, (Attempt)payload!, AttemptResult.NotConnected(1));
                break;
            case ClosedWork:
                EndUnwritten(loop.Core, (Attempt)payload!, AttemptResult.NotSent(1));
                break;
            case AnswerWork:
                EndSend((SendRecord)payload!);
                break;
            case CloseWork:
                Close((SendRecord)payload!);
                break;
            default:
                throw new InvariantViolationException($"unknown work {kind}");
        }
    }

    /// <summary>Checks that each slot of a route that this node holds belongs to an open claim or lease.</summary>
    public void CheckSlots()
    {
        if (_core is null)
        {
            return;
        }

        var held = _core.Routes.List().Sum(route => _core.Gate.InUse(route.Key));
        if (held > _core.Trigger.ClaimCount)
        {
            _run.World.Violate("slot-kept", $"node {Id} holds {held} slots for {_core.Trigger.ClaimCount} claims");
        }

        if (_core.LeaseSlotCount > _core.Trigger.LeaseCount)
        {
            _run.World.Violate("slot-kept", $"node {Id} holds {_core.LeaseSlotCount} slots for fewer leases");
        }
    }

    /// <inheritdoc/>
    public void BeginAttempt(in SendRequest attempt)
    {
        var (afterMs, isRefused) = _observer.Recipients.Connect(attempt.Route.Key.ToString());
        Host.Work(afterMs * 1_000, isRefused ? RefusedWork : AskWork, 0, new Attempt(this, attempt));
        Host.Sending?.Invoke(false);
    }

    private void EndUnwritten(NodeCore core, Attempt attempt, in AttemptResult result)
    {
        _observer.Jobs.GaveBack(attempt.Group, attempt.Claim);
        core.Trigger.OnAttemptEnded(attempt.Group, attempt.Claim, result, Now);
    }

    private void NoteUnwritten(Attempt attempt)
    {
        var released = _core!.Trigger.Counters.SendsReleased;
        if (released > _sendsReleased)
        {
            _sendsReleased = released;
            _observer.Jobs.GaveBack(attempt.Group, attempt.Claim);
            _run.World.Trace($"node {Id} gives back claim {attempt.Claim} of group {attempt.Group}");
        }
    }

    private void Write(Attempt attempt)
    {
        CrashIf(CrashPoint.BeforeSendRequest);
        if (_observer.Recipients.HasClosed())
        {
            Host.Work(0, ClosedWork, 0, attempt);
            return;
        }

        var send = attempt.Request;
        CheckRevision(_core!, send);
        var raft = _core!.Engine.Find(send.Group);
        var record = _observer.Recipients.BeginRequest(new SendInfo
        {
            Node = Id,
            Group = send.Group,
            Key = send.Key.ToString(),
            Version = send.Version,
            Claim = send.Claim,
            Salt = send.Salt,
            Meta = send.Content.Meta,
            Route = send.Route.Key.ToString(),
            RouteRevision = send.Route.Revision,
            Attempt = send.Attempt,
            IsAtMostOnce = send.Mode == DeliveryMode.AtMostOnce,
            TimeoutMs = send.Route.TimeoutMs,
            IsInLane = send.Content.Lane.IsSet,
            DueNowMs = _core.TryDueNow(send.Group, Now, out var dueNow) ? dueNow.Value : 0,
            IsLeading = raft is not null && raft.IsLeaderConfirmed(Now),
            Term = raft?.Term ?? default,
        });
        NoteSend(record, send.Route);
        _run.World.Trace($"node {Id} sends {record.Info.Key} version {send.Version} claim {send.Claim}");
        CrashIf(CrashPoint.AfterSendRequest);
        var afterMs = Math.Min(record.Plan.AfterMs, send.Route.TimeoutMs);
        Host.Work(afterMs * 1_000, AnswerWork, 0, record);
        Host.Sending?.Invoke(true);
    }

    /// <summary>A node that knows a change of a route may confirm it at any moment, and the change is then answered.
    /// </summary>
    private void CheckRevision(NodeCore core, in SendRequest send)
    {
        if (core.Routes.TryGet(send.Route.Key, out var route) && route.Revision != send.Route.Revision)
        {
            _run.World.Violate("sent-stale", $"node {Id} sends {send.Key} by revision {send.Route.Revision}, "
                + $"and knows revision {route.Revision}");
        }
    }

    private void EndSend(SendRecord record)
    {
        var info = record.Info;
        var durationMs = (int)((_observer.Violations.NowUs - record.StartUs) / 1_000);
        var isTimeout = durationMs >= record.TimeoutMs && record.Plan.AfterMs >= record.TimeoutMs;
        if (isTimeout && _core!.Trigger.ExtendTimeout(info.Group, info.Claim, Now) is > 0 and var moreMs)
        {
            record.TimeoutMs = durationMs + moreMs;
            Host.Work(Math.Clamp(record.Plan.AfterMs - durationMs, 0, moreMs) * 1_000, AnswerWork, 0, record);
            return;
        }

        var saw = isTimeout ? SenderSaw.Timeout : record.Plan.Saw;
        var status = saw == SenderSaw.Status ? record.Plan.Status : 0;
        _observer.Recipients.See(record, saw, status);
        _run.World.Trace($"node {Id} saw {saw} {status} for {info.Key} claim {info.Claim}");
        var result = saw switch
        {
            SenderSaw.Status => ResultOf(status, durationMs, record.Plan.RetryAfterSeconds * 1_000),
            SenderSaw.Broken => AttemptResult.Lost(AttemptError.Broken, durationMs),
            _ => AttemptResult.Lost(AttemptError.Timeout, durationMs),
        };
        var openMs = saw == SenderSaw.Status ? Math.Min(record.Plan.OpenMs, record.TimeoutMs - durationMs) : 0;
        var wasHeld = !record.SawSuccess && durationMs <= record.TimeoutMs + ReportLateMsMax && IsHeld(info);
        _core!.Trigger.OnAttemptEnded(info.Group, info.Claim, result with { IsResponseOpen = openMs > 0 }, Now);
        record.EndedInHold = wasHeld && IsHeld(info);
        CheckHold(record);
        if (openMs > 0)
        {
            Host.Work(openMs * 1_000, CloseWork, 0, record);
        }
        else
        {
            EndRequest(record);
        }
    }

    private void Close(SendRecord record)
    {
        EndRequest(record);
        _core!.Trigger.OnAttemptClosed(record.Info.Group, record.Info.Claim, Now);
    }

    private void EndRequest(SendRecord record)
    {
        _openSends.Remove(record);
        _observer.Recipients.EndRequest(record);
    }

    private static AttemptResult ResultOf(int status, int durationMs, long retryAfterMs) => status switch
    {
        >= 200 and < 300 => AttemptResult.Done((ushort)status, durationMs),
        410 => AttemptResult.Refused(AttemptVerdict.Never, (ushort)status, durationMs),
        429 or 502 or 503 or 504 =>
            AttemptResult.Refused(AttemptVerdict.HoldRoute, (ushort)status, durationMs, retryAfterMs),
        _ => AttemptResult.Refused(AttemptVerdict.Retry, (ushort)status, durationMs),
    };

    /// <summary>An attempt that has a connection and asks whether it may write.</summary>
    private sealed class Attempt(SimNode node, SendRequest request) : IWriteRequest
    {
        public SendRequest Request => request;

        public GroupId Group => request.Group;

        public CommandNumber Claim => request.Claim;

        public void Answer(bool mayWrite)
        {
            if (mayWrite)
            {
                node.Write(this);
            }
            else
            {
                node.NoteUnwritten(this);
            }
        }
    }
}
