using System.Collections.Immutable;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;

namespace TimeMachine.Grains.Front;

/// <summary>Chooses the order in which a batch writes its jobs. The first job that enters a lane can begin at once, so
/// each lane's jobs are written by trigger time, and then by position.</summary>
internal static class BatchOrder
{
    /// <summary>Sorts the positions of each lane's jobs among themselves. The other jobs keep their positions.
    /// </summary>
    public static void Sort(List<int> items, ImmutableArray<JobSpec> jobs, long nowMs)
    {
        var turns = Enumerable.Range(0, items.Count).Where(turn => jobs[items[turn]].Lane is not null);
        foreach (var lane in turns.GroupBy(turn => KeyOf(jobs[items[turn]])).ToList())
        {
            // Of several jobs with one id, the first is created. So the others are sorted with it.
            var timeById = new Dictionary<string, long>();
            var sorted = lane.Select(turn => items[turn]).OrderBy(item => TimeOf(jobs[item], timeById, nowMs)).ToList();
            foreach (var (turn, item) in lane.Zip(sorted))
            {
                items[turn] = item;
            }
        }
    }

    private static string? KeyOf(JobSpec job) => job.Id is { } id ? FlowRules.LaneKeyOf(id) : job.Lane!.Key;

    private static long TimeOf(JobSpec job, Dictionary<string, long> timeById, long nowMs)
    {
        var timeMs = job.TriggerTimeMs ?? (nowMs + (job.DelayMs ?? 0));
        return job.Id is null || timeById.TryAdd(job.Id, timeMs) ? timeMs : timeById[job.Id];
    }
}
