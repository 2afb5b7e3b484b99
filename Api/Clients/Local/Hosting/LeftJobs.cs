using Microsoft.Extensions.Logging;
using TimeMachine.Client;

namespace TimeMachine.Local;

/// <summary>Reports the work that a local node still holds after its application has changed to a cluster.</summary>
internal sealed partial class LeftJobs(LocalDirectory directory, ILogger log)
{
    private static readonly JobState[] Unfinished = [JobState.Scheduled, JobState.Claimed, JobState.Retrying];
    private static readonly JobState[] Failed = [JobState.Dead, JobState.Unknown];
    private long _jobCount;
    private long _failedCount;
    private long _scheduleCount;

    public async Task ReportAsync(CancellationToken stop)
    {
        try
        {
            if (!directory.IsUsed)
            {
                return;
            }

            await CountAsync(stop).ConfigureAwait(false);
        }
        catch (Exception error) when (
            error is IOException or UnauthorizedAccessException or TimeMachineException or OperationCanceledException)
        {
            var reason = stop.IsCancellationRequested ? "The application has stopped." : error.Message;
            LogUncounted(directory.FullPath, reason);
            return;
        }

        if (_jobCount + _failedCount + _scheduleCount == 0)
        {
            LogEmpty(directory.FullPath);
        }
        else
        {
            LogLeft(directory.FullPath, _jobCount, _failedCount, _scheduleCount);
        }
    }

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

    private async Task CountAsync(CancellationToken stop)
    {
        var visit = new NodeVisit();
        await using (visit.ConfigureAwait(false))
        {
            await visit.OpenAsync(directory, stop).ConfigureAwait(false);
            using var handler = visit.Access.CreateHandler();
            using var client = new TimeMachineClient(
                new() { Urls = { visit.Access.Url }, ApiKey = visit.Access.Key, Handler = handler });
            foreach (var database in await ListDatabasesAsync(client, stop).ConfigureAwait(false))
            {
                var jobs = await client.CountAsync(filter: null, database, stop).ConfigureAwait(false);
                _jobCount += Unfinished.Sum(state => jobs.States.GetValueOrDefault(state));
                _failedCount += Failed.Sum(state => jobs.States.GetValueOrDefault(state));
                var schedules = client.ListSchedulesAsync(database, stop);
                _scheduleCount += await schedules.CountAsync(stop).ConfigureAwait(false);
            }
        }
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The settings name a cluster, but jobs are left behind in the local node's directory {Directory}. Waiting "
        + "jobs: {JobCount}, dead jobs: {DeadCount}, schedules: {ScheduleCount}. They do not run. Move them as "
        + "docs/local-node.md describes. If you have done that, move the directory away.")]
    private partial void LogLeft(string directory, long jobCount, long deadCount, long scheduleCount);

    [LoggerMessage(
        LogLevel.Warning,
        "The settings name a cluster, and jobs may be left behind in the local node's directory {Directory}. They "
        + "could not be counted. {Reason}")]
    private partial void LogUncounted(string directory, string reason);

    [LoggerMessage(
        LogLevel.Information,
        "The settings name a cluster. The local node's directory {Directory} has no waiting jobs and no schedules.")]
    private partial void LogEmpty(string directory);
}
