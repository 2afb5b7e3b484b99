using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;

namespace TimeMachine.Core.Node;

/// <summary>Turns a client's change of a job, or a block of creates, into timestamped commands.</summary>
internal sealed class JobWrites(NodeContext node, KeyReads reads, RouteWaits routeWaits, LimitedWrites limited)
    : IWriteOwner
{
    public void Serve(ulong token, GroupId group, KeyedCall call, MonoMs now, NodeOutput output)
    {
        var request = call is CreateJobBlock { Jobs: [var first, ..] } ? first : (JobRequest)call;
        if (request.Content.Meta.Length > JobContent.MetaBytesMax)
        {
            OpenCalls.Refuse(token, ErrorCode.InvalidRequest, output);
            return;
        }

        var isNewWork = request.IsNewWork;
        if (isNewWork && node.Room.IsFull(group, now))
        {
            OpenCalls.Refuse(token, ErrorCode.StorageFull, output);
            return;
        }

        if (isNewWork && node.KnownRoutes.RefusalFor(group, request.Content.Route) != ErrorCode.None)
        {
            routeWaits.Defer(new WriteCall(this, token, group, call), request.Content.Route, now, output);
            return;
        }

        var wakes = !isNewWork
            && request.Kind is not (JobRequestKind.Cancel or JobRequestKind.CancelUnfinished or JobRequestKind.GiveUp);
        if (wakes && !MayWake(token, group, request, now, output))
        {
            return;
        }

        if (!node.Clock.TryNow(group, now, out var time))
        {
            OpenCalls.Refuse(token, ErrorCode.Overloaded, output);
            return;
        }

        var write = new WriteCall(this, token, group, call);
        if (call is CreateJobBlock block)
        {
            Propose(write, block, time, now, output);
        }
        else
        {
            limited.Add(write, CommandOf(request, time), now, output);
        }
    }

    /// <summary>Proposes the first job of a block like a single one. The next ones join its entry, up to the first that
    /// would have to wait or does not fit.</summary>
    private void Propose(in WriteCall call, CreateJobBlock block, UnixMs time, MonoMs now, NodeOutput output)
    {
        var proposed = new ProposedBlock(node.Calls);
        var waiter = new Waiter(proposed, call.Token);
        if (!limited.TryAdd(call, CommandOf(block.Jobs[0], time), waiter, now, output))
        {
            return;
        }

        // With an old route table, a fence could stop one route's jobs, and let the later jobs of another route pass.
        var hasRoutes = node.Gate.IsConfirmed(now);
        foreach (var job in block.Jobs.AsSpan()[1..])
        {
            var route = job.Content.Route;
            var mayJoin = route == block.Jobs[0].Content.Route
                || (hasRoutes && node.KnownRoutes.RefusalFor(call.Group, route) == ErrorCode.None);
            if (!mayJoin || !limited.TryJoin(call.Group, CommandOf(job, time), waiter, now))
            {
                return;
            }

            proposed.Count++;
        }
    }

    private KeyedCommand CommandOf(JobRequest request, UnixMs time)
    {
        var command = request.ToCommand(time, node.NextSalt(), node.Routes.Revision);
        return request.MayBeDelayedInLane ? command with { HasDelay = true } : command;
    }

    /// <summary>Checks the route of a job that is to be sent at a new time, using the rows applied so far. If the route
    /// is gone, the job would only become dead. All other conditions are checked when the command is applied.</summary>
    /// <returns>False if the call was refused or now waits for the route.</returns>
    private bool MayWake(ulong token, GroupId group, JobRequest request, MonoMs now, NodeOutput output)
    {
        var job = reads.Look(group, new GetJob { Key = request.Key }, now, output);
        if (!job.IsOk && job.Code != ErrorCode.JobNotFound)
        {
            OpenCalls.Refuse(token, job, output);
            return false;
        }

        var isMeant = request.Kind switch
        {
            JobRequestKind.Redrive => job.State is JobState.Dead or JobState.Unknown,
            JobRequestKind.Replay => job.Body is JobView { State: JobState.Delivered, Content.Meta.IsEmpty: false },
            _ => job.State is JobState.Scheduled or JobState.Retrying,
        };
        if (!isMeant || job.Body is not JobView { Content.Route: var route }
            || node.KnownRoutes.RefusalFor(group, route) == ErrorCode.None)
        {
            return true;
        }

        routeWaits.Defer(new WriteCall(this, token, group, request), route, now, output);
        return false;
    }
}
