using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Reads a schedule together with its last success.</summary>
internal static class ScheduleReads
{
    public static Task<JobAnswer> ReadAsync(IVNodes vnodes, JobKey key) =>
        vnodes.AskAsync(new GetSchedule { Key = key, FindsSuccess = true });

    /// <summary>Adds the last success to the result of a change. A schedule without an alert does not store it, so it
    /// takes another read. If that fails, the change has still succeeded.</summary>
    public static async Task<JobAnswer> WithSuccessAsync(IVNodes vnodes, JobAnswer changed)
    {
        if (changed.Body is not ScheduleView { Row: { Definition.Alert: null, NewestDelivered: not null } } view)
        {
            return changed;
        }

        return (await ReadAsync(vnodes, view.Key)).Body is ScheduleView { Row: var read }
            && read.Version == view.Row.Version
                ? changed with { Body = view with { Row = view.Row with { Watch = read.Watch } } }
                : changed;
    }
}
