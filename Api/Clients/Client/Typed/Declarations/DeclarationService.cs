using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace TimeMachine.Client;

/// <summary>Applies the declarations when the host starts, and keeps trying while the cluster is unavailable.</summary>
/// <remarks>With a local node, the later services start meanwhile, and only their calls wait.</remarks>
internal sealed partial class DeclarationService(
    Declarations declarations,
    TimeMachineClient client,
    ApplicationStart start,
    ILogger<DeclarationService> log,
    SteppedWorkers? testServer = null) : ApplicationService, IHostedLifecycleService
{
    /// <summary>A refusal within this time fails the start. A later one stops the running host.</summary>
    private static readonly TimeSpan StartWait = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    /// <summary>Fails if a declaration is refused while the host's start waits. Otherwise it succeeds.</summary>
    private readonly TaskCompletionSource _result = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private Task _wait = Task.CompletedTask;
    private volatile Exception? _refusal;

    /// <summary>Why the declarations will never be applied; null unless the cluster has refused them.</summary>
    public Exception? Refusal => _refusal;

    public Task StartingAsync(CancellationToken cancellationToken)
    {
        var holdsJobs = testServer is null && declarations.IsOn && client.Connection.Gate is null;
        client.Admit = holdsJobs && declarations.ClaimsNames ? AdmitAsync : null;
        return Task.CompletedTask;
    }

    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        // A test server applies the declarations itself, after it has created the routes that are not declared.
        if (testServer is not null || !declarations.IsOn)
        {
            return;
        }

        if (client.Connection.Gate is { HasNode: true } gate)
        {
            _wait = WaitBehindNodeAsync(gate);
            gate.HoldForDeclarations(_wait);
            await base.StartAsync(CancellationToken.None).ConfigureAwait(false);
            return;
        }

        await base.StartAsync(cancellationToken).ConfigureAwait(false);
        client.Admit ??= declarations.ClaimsNames ? AdmitAsync : null;
        await WaitAsync(cancellationToken).ConfigureAwait(false);
    }

    public Task StartedAsync(CancellationToken cancellationToken) =>
        start.HoldAsync(_wait.WaitAsync(CancellationToken.None), cancellationToken);

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    protected override async Task RunAsync(CancellationToken stoppingToken)
    {
        try
        {
            await ApplyAsync(stoppingToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (!stoppingToken.IsCancellationRequested)
        {
            _refusal = failure;
            if (!_result.TrySetException(failure))
            {
                // The host would stop with the status 0, and a supervisor would not start it again.
                Environment.ExitCode = 1;
                throw;
            }
        }
        finally
        {
            _result.TrySetResult();
        }
    }

    private async Task ApplyAsync(CancellationToken token)
    {
        for (var isFirst = true; ; isFirst = false)
        {
            try
            {
                await declarations.ApplyAllAsync(token).ConfigureAwait(false);
                return;
            }
            catch (Exception) when (client.Connection.Gate?.NodeFailure is not null)
            {
                // The node's failure fails the host's start itself.
                return;
            }
            catch (TimeMachineException failure)
            {
                LogFailed(isFirst ? LogLevel.Warning : LogLevel.Debug, failure.Message);
                await Task.Delay(Pause, client.Time, token).ConfigureAwait(false);
            }
        }
    }

    /// <summary>Until a node has checked the names of the job types, their collections may be another application's.
    /// </summary>
    private async Task AdmitAsync(RestRequest request, CancellationToken token)
    {
        if (declarations.Applied.IsCompleted || !request.IsChange
            || request.Path.Split('/') is not [_, "job" or "schedule", ..])
        {
            return;
        }

        Exception? earlyRefusal = null;
        try
        {
            // A service that starts before this one, such as a silo, must not wait for it.
            var check = ExecuteTask is { } run ? Task.WhenAny(declarations.Answered, run) : null;
            await (check?.WaitAsync(client.Connection.RetryFor + Pause, client.Time, token)
                ?? declarations.WaitForRoutesAsync(token)).ConfigureAwait(false);
        }
        catch (InvalidOperationException refusal)
        {
            earlyRefusal = refusal;
        }
        catch (TimeMachineException failure) when (failure.Code is not null)
        {
            // A node has responded, but cannot check now. The declarations are tried again.
            return;
        }
        catch (TimeoutException)
        {
            throw new TimeMachineException(
                declarations.Failure?.Error ?? new() { Message = "No node has responded to the declarations." });
        }

        if ((earlyRefusal ?? Refusal)?.InnerException is TimeMachineException { Code: RequestError.RouteExists } taken)
        {
            throw new TimeMachineException(taken.Error with { IsFinal = true });
        }
    }

    /// <summary>A node that cannot start fails the host's start itself.</summary>
    private async Task WaitBehindNodeAsync(StartGate gate)
    {
        if (await gate.WaitForNodeAsync(CancellationToken.None).ConfigureAwait(false) is null)
        {
            await WaitAsync(CancellationToken.None).ConfigureAwait(false);
        }
    }

    private async Task WaitAsync(CancellationToken token)
    {
        await _result.Task.WaitAsync(StartWait, client.Time, token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        token.ThrowIfCancellationRequested();
        if (_result.TrySetResult())
        {
            LogUnfinished();
        }

        await _result.Task.WaitAsync(CancellationToken.None).ConfigureAwait(false);
    }

    [LoggerMessage(LogLevel.Warning, "The application starts before the cluster has its routes and schedules.")]
    private partial void LogUnfinished();

    [LoggerMessage("{Reason} The application keeps trying.")]
    private partial void LogFailed(LogLevel level, string reason);
}
