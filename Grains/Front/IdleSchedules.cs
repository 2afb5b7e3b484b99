using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Routing;
using Write = (TimeMachine.Core.Calls.JobRequest Request, TimeMachine.Grains.Interfaces.LaneSpec? Lane);

namespace TimeMachine.Grains.Front;

/// <summary>Sends the creates of one collection that have the condition
/// <see cref="Interfaces.RequestOptions.IfSchedulesIdle"/>. It reads each schedule once for all of them.</summary>
internal sealed class IdleSchedules
{
    /// <summary>The creates wait this long for each other's reads, so that they share log entries and syncs.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(10);

    private readonly IVNodes _vnodes;
    private readonly List<Write> _writes;

    /// <summary>For each create, the reads of its schedules.</summary>
    private readonly List<Task<JobAnswer[]>> _reads;

#pragma warning disable VSTHRD002, VSTHRD003, VSTHRD103 // The class starts these tasks, and reads only completed ones.
    private IdleSchedules(IVNodes vnodes, List<Write> writes)
    {
        _vnodes = vnodes;
        _writes = writes;
        var job = writes[0].Request.Key;
        var idsOfJobs = writes.ConvertAll(static write => SchedulesOf(write.Request.Key));
        List<string> ids = [.. idsOfJobs.SelectMany(static own => own).Distinct()];
        var calls = ids.ConvertAll<KeyedCall>(
            id => new GetSchedule { Key = JobKey.Of(job.Database, job.Collection, id) });
        var readById = ids.Zip(vnodes.AskEach(calls)).ToDictionary();
        _reads = idsOfJobs.ConvertAll(own => Task.WhenAll(own.Select(id => readById[id])));
    }

    /// <summary>Like <see cref="IVNodes.AskEach"/>. A create whose schedule has a run gets a version mismatch.
    /// </summary>
    public static IReadOnlyList<Task<JobAnswer>> AskEach(IVNodes vnodes, List<Write> writes, TimeProvider time)
    {
        var creates = new IdleSchedules(vnodes, writes);
        var together = creates.SendReadyAsync(time);
        return [.. Enumerable.Range(0, writes.Count).Select(item => creates.AnswerAsync(item, together))];
    }

    private static List<string> SchedulesOf(JobKey job)
    {
        var id = job.Id;
        List<string> ids = FlowRules.LaneKeyOf(id) is { } key
            ? [job.Collection, key, id[(id.IndexOf('}', StringComparison.Ordinal) + 1)..]]
            : [job.Collection, id];
        return ids.FindAll(static one => ScheduleRules.CheckId(one) is null);
    }

    /// <summary>The create may repeat one that succeeded before the run began, and must then succeed again. So it is
    /// sent with a condition on a version that no job has, which prevents a new write.</summary>
    private static JobRequest OnlyAsRepeat(JobRequest create) =>
        create with { Kind = JobRequestKind.Upsert, IfMatch = CommandNumber.None };

    private static bool HasFailed(JobAnswer read) => read.Code is not (ErrorCode.None or ErrorCode.ScheduleNotFound);

    private static bool HasRun(JobAnswer read) => read.Body is ScheduleView { Row.Open.IsEmpty: false };

    private async Task<Dictionary<int, Task<JobAnswer>>> SendReadyAsync(TimeProvider time)
    {
        await ((Task)Task.WhenAll(_reads)).WaitAsync(Patience, time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        var ready = Enumerable.Range(0, _writes.Count)
            .Where(item => _reads[item].IsCompletedSuccessfully && !Array.Exists(_reads[item].Result, HasFailed))
            .ToList();
        var sent = new KeptLimits(_vnodes).AskEach(ready.ConvertAll(item => WriteOf(item, _reads[item].Result)));
        return ready.Zip(sent).ToDictionary();
    }

    private async Task<JobAnswer> AnswerAsync(int item, Task<Dictionary<int, Task<JobAnswer>>> together)
    {
        if ((await together).TryGetValue(item, out var sent))
        {
            return await sent;
        }

        var reads = await _reads[item];
        return Array.Exists(reads, HasFailed)
            ? Array.Find(reads, HasFailed)
            : await new KeptLimits(_vnodes).AskEach([WriteOf(item, reads)])[0];
    }
#pragma warning restore VSTHRD002, VSTHRD003, VSTHRD103

    private Write WriteOf(int item, JobAnswer[] reads) =>
        Array.Exists(reads, HasRun) ? (OnlyAsRepeat(_writes[item].Request), _writes[item].Lane) : _writes[item];
}
