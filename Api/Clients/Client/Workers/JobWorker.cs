using System.Diagnostics;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace TimeMachine.Client;

/// <summary>Handles one job of a worker. If it throws, the attempt fails with the exception's messages, type and first
/// frames.</summary>
/// <param name="job">The job.</param>
/// <param name="cancellationToken">Canceled when the job must stop: see <see cref="PulledJob.StopReason"/>. A handler
/// that has not ended 5 s later is abandoned.</param>
public delegate Task<JobOutcome> JobHandler(PulledJob job, CancellationToken cancellationToken);

/// <summary>Pulls the jobs of a route and runs them. It asks only for free slots, keeps the leases of running jobs, and
/// continues on another node if one fails.</summary>
public sealed class JobWorker : IHealthCheck
{
    /// <summary>The name of the <c>ActivitySource</c> and of the <c>Meter</c> of all workers.</summary>
    public const string TelemetryName = "TimeMachine.Client";

    private readonly JobRunner _runner;

    internal JobWorker(string route, WorkerOptions options, WorkerCalls calls, TimeProvider time, WorkerShare share)
    {
        options.Check();
        Parts = new WorkerParts(route, options, calls, time, share);
        _runner = new JobRunner(Parts);
    }

    internal WorkerParts Parts { get; }

    /// <summary>The <c>ApplicationStopping</c> of its host. A callback of that token may make a handler fail before
    /// another one has stopped the worker.</summary>
    internal CancellationToken HostStopping { get; set; }

    /// <summary>Works until <paramref name="stop"/> is canceled. The running jobs then have
    /// <see cref="WorkerOptions.StopWithin"/> to end, and those that do not are postponed. After any failure of a
    /// request except a node's own refusal, it keeps trying.</summary>
    /// <exception cref="TimeMachineException">A node refuses the worker: its key is unknown or lacks the scope, or the
    /// route sends webhooks. The running jobs have ended as after a stop.</exception>
    /// <exception cref="InvalidOperationException">100 abandoned handlers are still running, so the process should be
    /// restarted. The other jobs have ended as after a stop.</exception>
    public Task RunAsync(JobHandler handler, CancellationToken stop) =>
        RunAsync(handler, stop, hurry: CancellationToken.None);

    /// <summary>Fails while a node refuses the worker, while an abandoned handler runs, and when pulls or reports have
    /// failed for 10 s. During those 10 s, the worker is degraded.</summary>
    public Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(WorkerHealth.ResultOf(Parts.Health.FindProblems(), context));

    /// <param name="handler">The handler of all jobs.</param>
    /// <param name="stop">Begins the stop.</param>
    /// <param name="hurry">Ends the time that the running jobs have left after a stop.</param>
    internal async Task RunAsync(JobHandler handler, CancellationToken stop, CancellationToken hurry)
    {
        ArgumentNullException.ThrowIfNull(handler);
        using var stages = new WorkerStop(Parts.Options.StopWithin, Parts.Time, stop);
        using var hurrying = hurry.Register(stages.Hurry);
        _runner.IsStopping = () => stages.HasBegun || HostStopping.IsCancellationRequested;
        using var run = new WorkerRun(Parts, _runner, handler, stages);
        await run.RunAsync().ConfigureAwait(false);
    }

    /// <summary>Runs one job that is due now, without keeping its lease. For a test server, whose clock stands still.
    /// </summary>
    /// <returns>False if no job was due.</returns>
    internal Task<bool> RunOneAsync(JobHandler handler, CancellationToken cancellationToken) =>
        RunOneAsync(handler, Parts.Calls, cancellationToken);

    /// <inheritdoc cref="RunOneAsync(JobHandler, CancellationToken)"/>
    internal async Task<bool> RunOneAsync(JobHandler handler, WorkerCalls calls, CancellationToken cancellationToken)
    {
        var pulled = await calls.PullOneAsync(Parts.Options.Name, cancellationToken).ConfigureAwait(false);
        if (pulled.Jobs is not [var job])
        {
            return false;
        }

        var held = new HeldJob(job, pulledAt: default, Parts.Log);
        var report = await _runner.RunAsync(held, handler, onLateDone: null).ConfigureAwait(false)
            ?? throw new UnreachableException("Only the keeper of a lease can cancel a job.");
        var body = SettleBody.Of([(held, report)], Parts.Options.Name);
        await calls.SettleAsync(body, cancellationToken).ConfigureAwait(false);
        return true;
    }
}
