using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace TimeMachine.Client;

/// <summary>Applies the declarations when the host starts, and keeps trying while the cluster is unavailable.</summary>
internal sealed partial class DeclarationService(
    Declarations declarations,
    TimeMachineClient client,
    ILogger<DeclarationService> log,
    SteppedWorkers? testServer = null) : BackgroundService
{
    /// <summary>A refusal within this time fails the start. A later one stops the running host.</summary>
    private static readonly TimeSpan StartWait = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);
    private volatile bool _hasStarted;

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        // A test server applies the declarations itself, after it has created the routes that are not declared.
        if (testServer is not null || !declarations.IsOn)
        {
            return;
        }

        await base.StartAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            await ExecuteTask!.WaitAsync(StartWait, client.Time, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            LogUnfinished();
            _hasStarted = true;
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        for (var isFirst = true; ; isFirst = false)
        {
            try
            {
                await declarations.ApplyAllAsync(stoppingToken).ConfigureAwait(false);
                return;
            }
            catch (TimeMachineException failure)
            {
                LogFailed(isFirst ? LogLevel.Warning : LogLevel.Debug, failure.Message);
                await Task.Delay(Pause, client.Time, stoppingToken).ConfigureAwait(false);
            }
            catch (InvalidOperationException) when (_hasStarted && !stoppingToken.IsCancellationRequested)
            {
                // The host would stop with the status 0, and a supervisor would not start it again.
                Environment.ExitCode = 1;
                throw;
            }
        }
    }

    [LoggerMessage(LogLevel.Warning, "The application starts before the cluster has its routes and schedules.")]
    private partial void LogUnfinished();

    [LoggerMessage("{Reason} The application keeps trying.")]
    private partial void LogFailed(LogLevel level, string reason);
}
