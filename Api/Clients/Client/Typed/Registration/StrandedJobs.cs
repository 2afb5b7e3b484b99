using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace TimeMachine.Client;

/// <summary>Finds the jobs that a renamed or removed job type has left on a pull route without workers.</summary>
/// <remarks>Due jobs fail the health check if the application's record proves that the route was its own. Any other
/// route may belong to an application that is down, so it only gets a warning. Neither refuses the start, because a
/// rollback must work.</remarks>
internal sealed partial class StrandedJobs(IServiceProvider services) : ApplicationService
{
    /// <summary>Each costs a request. Further routes are reported when these have no jobs any more.</summary>
    private const int RoutesMax = 100;

    /// <summary>The cluster lists the previous version's worker for another 30 s, so the first search may miss a route.
    /// </summary>
    private static readonly TimeSpan FirstSearchPause = TimeSpan.FromMinutes(1);

    /// <summary>A rolling deployment may take longer, and a schedule may create its next job much later.</summary>
    private static readonly TimeSpan LaterSearchPause = TimeSpan.FromMinutes(15);

    /// <summary>A check sends no request unless the application has former routes.</summary>
    private static readonly TimeSpan CheckPause = TimeSpan.FromSeconds(15);

    private static readonly JobState[] Waiting = [JobState.Scheduled, JobState.Retrying];

    private readonly ILogger _log = services.GetService<ILogger<StrandedJobs>>() ?? NullLogger<StrandedJobs>.Instance;
    private volatile IReadOnlyList<WorkerProblem> _problems = [];

    /// <summary>The result of the last check.</summary>
    public IReadOnlyList<WorkerProblem> Problems => _problems;

    private TimeMachineClient Client => field ??= services.GetRequiredService<TimeMachineClient>();

    private Declarations Declarations => field ??= services.GetRequiredService<Declarations>();

    protected override async Task RunAsync(CancellationToken stoppingToken)
    {
        await services.GetRequiredService<ApplicationStart>().WaitUntilReadyForJobsAsync(stoppingToken)
            .ConfigureAwait(false);
        if (services.GetService<SteppedWorkers>() is not null || !Declarations.IsOn)
        {
            return;
        }

        await Task.WhenAll(
            RepeatAsync(CheckAsync, CheckPause, CheckPause, stoppingToken),
            RepeatAsync(SearchAsync, FirstSearchPause, LaterSearchPause, stoppingToken)).ConfigureAwait(false);
    }

    private static string RemedyFor(string route) =>
        $"If you have renamed its job type, set Name = \"{route}\" in the options of AddJobType. If you have removed "
        + "the type, cancel its jobs and its schedules. To keep them for a later version, pause the route.";

    private async Task RepeatAsync(
        Func<CancellationToken, Task> step, TimeSpan firstPause, TimeSpan laterPause, CancellationToken token)
    {
        for (var pause = firstPause; ; pause = laterPause)
        {
            try
            {
                await step(token).ConfigureAwait(false);
            }
            catch (TimeMachineException failure)
            {
                // The workers report an outage.
                LogFailed(failure.Message);
            }

            await Task.Delay(pause, Client.Time, token).ConfigureAwait(false);
        }
    }

    private async Task CheckAsync(CancellationToken token)
    {
        var problems = new List<WorkerProblem>();
        if (Declarations.FormerRoutes is { Count: > 0 } former)
        {
            var (unserved, now) = await FindUnservedAsync(token).ConfigureAwait(false);
            foreach (var route in unserved.Intersect(former).Take(RoutesMax))
            {
                if (await CountAbandonedAsync(route, now, token).ConfigureAwait(false) is > 0 and var count)
                {
                    Warn(route);
                    var text = $"Due jobs without a handler: {count}. {RemedyFor(route)}";
                    problems.Add(new(route, text, IsSevere: true));
                }
            }
        }

        _problems = problems;
    }

    /// <summary>Counts the due jobs, unless an operator has paused them, or another application has taken them over.
    /// </summary>
    private async Task<long> CountAbandonedAsync(string route, DateTimeOffset now, CancellationToken token)
    {
        var due = new JobSearch { Route = route, States = Waiting, DueTo = now.AddMilliseconds(1) };
        var count = (await Client.CountAsync(due, null, token).ConfigureAwait(false)).Total;
        var isAbandoned = count > 0
            && await Client.Routes().GetAsync(route, token).ConfigureAwait(false) is { Spec.IsPaused: not true }
            && !await Declarations.IsDeclaredByOthersAsync(route, token).ConfigureAwait(false);
        return isAbandoned ? count : 0;
    }

    /// <summary>The jobs of a job type are in a collection with the name of their route.</summary>
    private async Task SearchAsync(CancellationToken token)
    {
        if (!Declarations.Routes.Any(static declared => declared.JobType is not null))
        {
            return;
        }

        var (unserved, _) = await FindUnservedAsync(token).ConfigureAwait(false);
        var scheduledHere = services.GetRequiredService<JobTypes>().All.Select(static type => type.Route);
        foreach (var route in unserved.Except(scheduledHere).Take(RoutesMax))
        {
            var filter = new JobSearch { Collection = route, Route = route, States = Waiting };
            if (await Client.CountAsync(filter, null, token).ConfigureAwait(false) is { Total: > 0 })
            {
                Warn(route);
            }
        }
    }

    /// <summary>Returns the pull routes that may have waiting jobs and have no worker, and the cluster's time.
    /// </summary>
    private async Task<(IEnumerable<string> Routes, DateTimeOffset Now)> FindUnservedAsync(CancellationToken token)
    {
        var activity = await Client.GetActivityAsync(cancellationToken: token).ConfigureAwait(false);
        var routes = activity.Routes.Where(static route => route is { Workers.Count: 0, Waiting: not 0 })
            .Select(static route => route.Id)
            .Except([ClusterLock.Home])
            .Except(services.GetServices<RegisteredWorker>().Select(static worker => worker.Route));
        return (routes, activity.Now);
    }

    private void Warn(string route) =>
        Client.Warnings.Note($"The route '{route}'", $"Its jobs wait, but it has no worker. {RemedyFor(route)}");

    [LoggerMessage(LogLevel.Debug, "The search for the jobs of renamed types will be repeated. {Reason}")]
    private partial void LogFailed(string reason);
}
