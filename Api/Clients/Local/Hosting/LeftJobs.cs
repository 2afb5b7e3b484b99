using TimeMachine.Client;

namespace TimeMachine.Local;

/// <summary>The work that a store holds in all its databases.</summary>
internal sealed record LeftJobs(long UnfinishedCount, long DeadCount, long ScheduleCount)
{
    private static readonly JobState[] Unfinished = [JobState.Scheduled, JobState.Running, JobState.Retrying];
    private static readonly JobState[] Dead = [JobState.Dead, JobState.Unknown];
    private static readonly JobSearch Locks = new() { Collection = ClusterLock.Home };

    /// <summary>Starts the store's node for a moment, unless it is running.</summary>
    /// <exception cref="IOException">The node does not start.</exception>
    public static async Task<LeftJobs> CountAsync(LocalDirectory directory, CancellationToken token)
    {
        var visit = new NodeVisit();
        await using var _ = visit.ConfigureAwait(false);
        await visit.OpenAsync(directory, token).ConfigureAwait(false);
        using var handler = visit.Access.CreateHandler();
        using var client = new TimeMachineClient(
            new() { Urls = { visit.Access.Url }, ApiKey = visit.Access.Key, Handler = handler });
        var left = new LeftJobs(0, 0, 0);
        foreach (var database in await ListDatabasesAsync(client, token).ConfigureAwait(false))
        {
            var jobs = await client.CountAsync(filter: null, database, token).ConfigureAwait(false);
            var locks = await client.CountAsync(Locks, database, token).ConfigureAwait(false);
            var schedules = await client.ListSchedulesAsync(database, token).CountAsync(token).ConfigureAwait(false);
            left = new(
                left.UnfinishedCount + CountIn(jobs, Unfinished) - CountIn(locks, Unfinished),
                left.DeadCount + CountIn(jobs, Dead),
                left.ScheduleCount + schedules);
        }

        return left;
    }

    private static long CountIn(JobCount count, JobState[] states) =>
        states.Sum(state => count.States.GetValueOrDefault(state));

    private static async Task<List<string>> ListDatabasesAsync(TimeMachineClient client, CancellationToken stop)
    {
        var names = new List<string>();
        string? cursor = null;
        do
        {
            var path = "/database" + (cursor is null ? "" : $"?cursor={Uri.EscapeDataString(cursor)}");
            var response = await client.SendAsync(new RestRequest(HttpMethod.Get, path), stop).ConfigureAwait(false);
            using var page = JsonDocument.Parse(response.Body);
            var databases = page.RootElement.GetProperty("databases").EnumerateArray();
            names.AddRange(databases.Select(static database => database.GetProperty("db").GetString()!));
            cursor = page.RootElement.GetProperty("cursor").GetString();
        }
        while (cursor is not null);

        return names;
    }
}
