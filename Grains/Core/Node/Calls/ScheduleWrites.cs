using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Node;

/// <summary>Turns a client's change of a schedule into a timestamped command.</summary>
internal sealed class ScheduleWrites(
    NodeContext node, KeyReads reads, RouteWaits routeWaits, LimitedWrites limited, WaitRewinds rewinds) : IWriteOwner
{
    public void Serve(ulong token, GroupId group, KeyedCall request, MonoMs now, NodeOutput output)
    {
        var command = ((ChangeSchedule)request).ToCommand();
        if (command is PutSchedule { Definition.Content.Route: var route }
            && node.KnownRoutes.RefusalFor(group, route) != ErrorCode.None)
        {
            routeWaits.Defer(new WriteCall(this, token, group, request), route, now, output);
            return;
        }

        var hasTime = node.Clock.TryNow(group, now, out var time);
        var refusal = command is null || request.PayloadBytes > JobContent.MetaBytesMax ? ErrorCode.InvalidRequest
            : !hasTime ? ErrorCode.Overloaded
            : RefusalOf(group, command, now, output);
        if (refusal != ErrorCode.None)
        {
            OpenCalls.Refuse(token, refusal, output);
            return;
        }

        command = command! with { Time = time, RouteRevision = node.Routes.Revision, Salt = node.NextSalt() };
        if (command is PutSchedule put)
        {
            var found = reads.Look(group, new GetSchedule { Key = put.Key }, now, output);
            if (found.Code is not (ErrorCode.None or ErrorCode.ScheduleNotFound))
            {
                OpenCalls.Refuse(token, found.Code, output);
                return;
            }

            var stored = found.Body as ScheduleView;
            if (stored is not null && rewinds.WillRewind(group, stored.Row, time))
            {
                // The cursor is still in the future, and a new timetable would begin there. The router retries.
                OpenCalls.Refuse(token, ErrorCode.Overloaded, output);
                return;
            }

            var (timetable, zones) = (put.Definition.Timetable, node.Options.TimeZones);
            command = put with { Switch = TimetableSwitch.Of(put.Key, stored?.Row, timetable, zones, time) };
        }

        limited.Add(new WriteCall(this, token, group, request), command, now, output);
    }

    /// <summary>Refuses a change whose jobs could not be stored or sent.</summary>
    private ErrorCode RefusalOf(GroupId group, ScheduleCommand command, MonoMs now, NodeOutput output)
    {
        if (command is not (PauseSchedule or DeleteSchedule) && node.Room.IsFull(group, now))
        {
            return ErrorCode.StorageFull;
        }

        // With a revision from before the restore of its route, a schedule would count that route as deleted.
        if (command is RestoreSchedule && !node.Gate.IsConfirmed(now))
        {
            return ErrorCode.Overloaded;
        }

        if (command is not (ResumeSchedule or RunSchedule or BackfillSchedule))
        {
            return ErrorCode.None;
        }

        var found = reads.Look(group, new GetSchedule { Key = command.Key }, now, output);
        if (found.Body is not ScheduleView { Row: var row })
        {
            return found.Code == ErrorCode.ScheduleNotFound ? ErrorCode.None : found.Code;
        }

        if (!CutOffSchedules.IsRouteDeleted(node.Routes, row))
        {
            return ErrorCode.None;
        }

        // A restore may have brought the route back.
        return node.Gate.IsConfirmed(now) ? ErrorCode.RouteDeleted : ErrorCode.Overloaded;
    }
}
