using TimeMachine.AspNetCore;

namespace TimeMachine.Client;

/// <summary>Handles one job of a worker. If it throws, the attempt fails with the exception's message.</summary>
/// <param name="job">The job.</param>
/// <param name="cancellationToken">Canceled when the job is cancelled or times out, when its lease may have lapsed,
/// and when the worker cannot wait any longer to stop.</param>
public delegate Task<JobResult> JobHandler(PulledJob job, CancellationToken cancellationToken);

/// <summary>Pulls the jobs of a route and runs them. It asks only for free slots, keeps the leases of running jobs, and
/// continues on another node if one fails.</summary>
public sealed class JobWorker
{
    private readonly WorkerCalls _calls;
    private readonly WorkerOptions _options;
    private readonly TimeProvider _time;

    internal JobWorker(WorkerCalls calls, WorkerOptions options, TimeProvider time)
    {
        options.Check();
        (_calls, _options, _time) = (calls, options, time);
    }

    /// <summary>Works until <paramref name="stop"/> is canceled. The running jobs then have
    /// <see cref="WorkerOptions.StopWithin"/> to end. While the cluster is unavailable or the route does not exist, it
    /// keeps trying.</summary>
    /// <exception cref="TimeMachineException">The cluster refuses the worker: its key lacks the scope, or the route
    /// sends webhooks. The running jobs have ended as after a stop.</exception>
    public async Task RunAsync(JobHandler handler, CancellationToken stop)
    {
        ArgumentNullException.ThrowIfNull(handler);
        using var run = new WorkerRun(_calls, _options, _time, handler);
        await run.RunAsync(stop).ConfigureAwait(false);
    }

    /// <summary>Runs one job that is due now, without keeping its lease. For a test server, whose clock stands still.
    /// </summary>
    /// <returns>False if no job was due.</returns>
    internal async Task<bool> RunOneAsync(JobHandler handler, CancellationToken cancellationToken)
    {
        var pulled = await _calls.PullOneAsync(_options.Name, cancellationToken).ConfigureAwait(false);
        if (pulled.Jobs is not [var job])
        {
            return false;
        }

        var result = await WorkerRun.HandleAsync(handler, new HeldJob(job, default), _options).ConfigureAwait(false);
        await _calls.SettleAsync([result], cancellationToken).ConfigureAwait(false);
        return true;
    }
}
