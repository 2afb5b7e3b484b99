using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Node;
using TimeMachine.Core.SystemGroup;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;
using Route = TimeMachine.Core.Catalog.Route;

namespace TimeMachine.Grains.Front;

/// <summary>Compares the existing routes and schedules of one page with the backup, and pauses those that have lost
/// their pause; see <see cref="NewerDecisions"/>.</summary>
internal sealed class KeptRecords(IVNodes vnodes, ISystemGroup systemGroup, Func<RequestId> newRequestId)
{
    public List<PausedRecord> PausedAgain { get; } = [];

    /// <summary>The other records that differ from the backup.</summary>
    public List<PausedRecord> Different { get; } = [];

    public static PausedRecord NameOf(RouteKey key) => new(key.Database, null, key.Id);

    public static PausedRecord NameOf(JobKey key) => new(key.Database, key.Collection, key.Id);

    /// <summary>The records of declarations are stored as schedules, but operators never see them.</summary>
    public static bool IsShown(JobKey schedule) => schedule.Collection != ReservedNames.Declarations;

    public async Task<ErrorReply?> CompareAsync(IEnumerable<Route> saved, NewerDecisions decisions)
    {
        foreach (var route in saved)
        {
            if (decisions.FindKept(route.Key) is not { } present || present.HasSameContent(route))
            {
                continue;
            }

            var pause = new PauseRoute { Key = route.Key, IfMatch = present.Revision, RequestId = newRequestId() };
            JobAnswer? answer = NewerDecisions.HasLostPause(present, route) ? await systemGroup.AskAsync(pause) : null;
            if (Add(NameOf(route.Key), answer) is { } error)
            {
                return error;
            }
        }

        return null;
    }

    public async Task<ErrorReply?> CompareAsync(IEnumerable<ScheduleView> saved)
    {
        var shown = saved.Where(static schedule => IsShown(schedule.Key)).ToList();
        var reads = shown.ConvertAll(static schedule => new GetSchedule { Key = schedule.Key });
        foreach (var (schedule, read, answer) in shown.Zip(reads, await vnodes.AskAllAsync(reads)))
        {
            var error = answer.BodyOf(read) is { } present
                ? await CompareAsync(present, schedule.Row)
                : ErrorOf(answer);
            if (error is not null)
            {
                return error;
            }
        }

        return null;
    }

    /// <summary>A record that was changed or deleted meanwhile has a newer decision.</summary>
    private static ErrorReply? ErrorOf(JobAnswer answer) =>
        answer.Code is ErrorCode.VersionMismatch or ErrorCode.ScheduleNotFound or ErrorCode.RouteNotFound
            ? null
            : Replies.ErrorOf(answer);

    private async Task<ErrorReply?> CompareAsync(ScheduleView present, ScheduleRow saved)
    {
        var (key, row) = present;
        if (row.State == saved.State && row.Definition.IsSameAs(saved.Definition))
        {
            return null;
        }

        var command = new PauseSchedule { IfMatch = row.Version };
        var pause = new ChangeSchedule { Key = key, Command = command, RequestId = newRequestId() };
        return Add(NameOf(key), NewerDecisions.HasLostPause(row, saved) ? await vnodes.AskAsync(pause) : null);
    }

    private ErrorReply? Add(PausedRecord name, JobAnswer? pause)
    {
        (pause is { IsOk: true } ? PausedAgain : Different).Add(name);
        return pause is { } answer ? ErrorOf(answer) : null;
    }
}
