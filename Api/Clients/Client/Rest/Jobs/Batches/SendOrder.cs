namespace TimeMachine.Client;

/// <summary>Chooses the order in which many jobs are sent. The cluster sorts a lane's jobs only within one request, and
/// a job of an earlier request can begin before the next request arrives.</summary>
internal static class SendOrder
{
    /// <summary>Returns the positions of the jobs. Each lane's jobs are sorted by trigger time among themselves, and
    /// the other jobs keep their positions.</summary>
    public static int[] Of(List<JobSpec> jobs, DateTimeOffset now)
    {
        var order = Enumerable.Range(0, jobs.Count).ToArray();
        foreach (var lane in order.Where(item => jobs[item].Lane is not null).ToLookup(item => jobs[item].Lane!.Key))
        {
            // Of several jobs with one id, the first is created. So the others are sorted with it.
            var timeById = new Dictionary<string, long>();
            var sorted = lane.OrderBy(item => TimeMsOf(jobs[item], timeById, now));
            foreach (var (turn, item) in lane.Zip(sorted))
            {
                order[turn] = item;
            }
        }

        return order;
    }

    private static long TimeMsOf(JobSpec job, Dictionary<string, long> timeById, DateTimeOffset now)
    {
        var delayMs = (long)(job.Delay ?? TimeSpan.Zero).TotalMilliseconds;
        var timeMs = job.TriggerTime?.ToUnixTimeMilliseconds() ?? (now.ToUnixTimeMilliseconds() + delayMs);
        return job.FullId is not { } id || timeById.TryAdd(id, timeMs) ? timeMs : timeById[id];
    }
}
