using Microsoft.Extensions.Logging;

namespace TimeMachine.Client;

/// <summary>Warns of the jobs that a renamed or removed job type has left behind. They wait on a pull route without
/// workers, in a collection with the name of that route.</summary>
internal sealed partial class StrandedJobs(
    TimeMachineClient client,
    JobTypes types,
    IEnumerable<RegisteredWorker> workers,
    ILogger<StrandedJobs> log,
    SteppedWorkers? testServer = null) : ApplicationService
{
    /// <summary>Each costs a request. Further routes are reported when these have no jobs any more.</summary>
    private const int RoutesMax = 100;

    /// <summary>The cluster lists the previous version's worker for another 30 s, so the first look may miss a route.
    /// </summary>
    private static readonly TimeSpan FirstPause = TimeSpan.FromMinutes(1);

    /// <summary>A rolling deployment may take longer, and a schedule may create its next job much later.</summary>
    private static readonly TimeSpan LaterPause = TimeSpan.FromMinutes(15);

    protected override async Task RunAsync(CancellationToken stoppingToken)
    {
        if (testServer is not null)
        {
            return;
        }

        for (var pause = FirstPause; ; pause = LaterPause)
        {
            try
            {
                await ReportAsync(stoppingToken).ConfigureAwait(false);
            }
            catch (TimeMachineException failure)
            {
                LogFailed(failure.Message);
            }

            await Task.Delay(pause, client.Time, stoppingToken).ConfigureAwait(false);
        }
    }

    private async Task ReportAsync(CancellationToken token)
    {
        var activity = await client.GetActivityAsync(cancellationToken: token).ConfigureAwait(false);
        var unserved = activity.Routes.Where(static route => route is { Workers.Count: 0, Waiting: > 0 })
            .Select(static route => route.Id)
            .Except([ClusterLock.Home])
            .Except(types.All.Select(static type => type.Route))
            .Except(workers.Select(static worker => worker.Route));
        foreach (var name in unserved.Take(RoutesMax))
        {
            var filter = new JobSearch
            {
                Collection = name,
                Route = name,
                States = [JobState.Scheduled, JobState.Retrying],
            };
            if (await client.CountAsync(filter, null, token).ConfigureAwait(false) is { Total: > 0 })
            {
                client.Warnings.Note(
                    $"The route '{name}'",
                    $"Its jobs wait, but it has no worker. If you have renamed its job type, set Name = \"{name}\" in "
                    + "the options of AddJobType. If you have removed the type, cancel its jobs and its schedules.");
            }
        }
    }

    [LoggerMessage(LogLevel.Information, "The search for the jobs of renamed types will be repeated. {Reason}")]
    private partial void LogFailed(string reason);
}
