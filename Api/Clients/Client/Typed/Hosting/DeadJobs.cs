using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace TimeMachine.Client;

/// <summary>Counts the dead and unknown jobs of the workers' routes for the health check.</summary>
/// <remarks>A check never waits for the cluster: it gets the last counts, and starts the next count. So an application
/// without a health check sends no request.</remarks>
internal sealed partial class DeadJobs(IServiceProvider services) : ApplicationService
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(15);
    private static readonly JobSearch All = new() { States = [JobState.Dead, JobState.Unknown] };

    private readonly ILogger _log = services.GetService<ILogger<DeadJobs>>() ?? NullLogger<DeadJobs>.Instance;
    private readonly Channel<bool> _wanted = Channel.CreateBounded<bool>(1);
    private volatile IReadOnlyList<WorkerProblem> _problems = [];

    private TimeMachineClient Client => field ??= services.GetRequiredService<TimeMachineClient>();

    public IReadOnlyList<WorkerProblem> FindProblems()
    {
        _wanted.Writer.TryWrite(true);
        return _problems;
    }

    protected override async Task RunAsync(CancellationToken stoppingToken)
    {
        await services.GetRequiredService<ApplicationStart>().WaitUntilReadyForJobsAsync(stoppingToken)
            .ConfigureAwait(false);
        var routes = services.GetServices<RegisteredWorker>().Select(static worker => worker.Route).Distinct().ToList();
        while (routes.Count > 0 && await _wanted.Reader.ReadAsync(stoppingToken).ConfigureAwait(false))
        {
            try
            {
                _problems = await CountAsync(routes, stoppingToken).ConfigureAwait(false);
            }
            catch (TimeMachineException failure)
            {
                // The workers report an outage, and a worker's key need not be allowed to read.
                LogFailed(failure.Message);
            }

            await Task.Delay(Pause, Client.Time, stoppingToken).ConfigureAwait(false);
        }
    }

    private async Task<List<WorkerProblem>> CountAsync(List<string> routes, CancellationToken token)
    {
        var problems = new List<WorkerProblem>();
        if (await Client.CountAsync(All, null, token).ConfigureAwait(false) is { Total: 0 })
        {
            return problems;
        }

        foreach (var route in routes)
        {
            var found = await Client.CountAsync(All with { Route = route }, null, token).ConfigureAwait(false);
            if (found.Total > 0)
            {
                var text = $"Dead or unknown jobs: {found.Total}. Redrive or delete them.";
                problems.Add(new(route, text, IsSevere: false));
            }
        }

        return problems;
    }

    [LoggerMessage(LogLevel.Debug, "The dead jobs were not counted. {Reason}")]
    private partial void LogFailed(string reason);
}
