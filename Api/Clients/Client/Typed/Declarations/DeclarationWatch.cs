using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace TimeMachine.Client;

/// <summary>Runs the rounds of <see cref="Declarations"/> from the moment the host has started until it stops.
/// </summary>
internal sealed partial class DeclarationWatch(IServiceProvider services) : IHostedLifecycleService, IDisposable
{
    /// <summary>The start waits this long for the first round, which resets removed options.</summary>
    private static readonly TimeSpan StartWait = TimeSpan.FromSeconds(5);

    /// <summary>The workers wait this long once a node responds. A vnode that stays down must not stop all jobs.
    /// </summary>
    private static readonly TimeSpan WorkersWait = TimeSpan.FromSeconds(30);

    /// <summary>An unreachable cluster delays a start without declarations by at most this time.</summary>
    private static readonly TimeSpan ShortWait = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _firstRound = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly CancellationTokenSource _stop = new();
    private Declarations? _declarations;
    private Task _rounds = Task.CompletedTask;

    /// <summary>Waits until the first round has succeeded or failed.</summary>
    public Task WaitForFirstRoundAsync(CancellationToken token) => _firstRound.Task.WaitAsync(token);

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Another service can still fail the start in this step. A test server runs the round itself.</summary>
    public Task StartedAsync(CancellationToken cancellationToken)
    {
        if (services.GetService<SteppedWorkers>() is null
            && services.GetRequiredService<IOptions<TimeMachineOptions>>().Value.RunsJobs)
        {
            var declarations = services.GetRequiredService<Declarations>();
            _declarations = declarations;
            declarations.FirstSuccess = new(TaskCreationOptions.RunContinuationsAsynchronously);
            var time = services.GetRequiredService<TimeMachineClient>().Time;
            var started = services.GetService<IHostApplicationLifetime>()?.ApplicationStarted ?? default;

            // The workers can see the start before this callback runs. Whoever sees it first begins the rounds.
#pragma warning disable VSTHRD011 // The task needs no particular thread.
            var begun = new Lazy<Task>(() => BeginAsync(declarations, time));
#pragma warning restore VSTHRD011
            var start = services.GetRequiredService<ApplicationStart>();
            start.WaitForFirstRound = () => started.IsCancellationRequested ? begun.Value : Task.CompletedTask;
            start.FindObstacle = () => declarations.Failure?.Message;
            started.Register(() => HoldStart(begun.Value, declarations));
        }

        return Task.CompletedTask;
    }

    public async Task StoppingAsync(CancellationToken cancellationToken)
    {
        if (_declarations is not null && !_stop.IsCancellationRequested)
        {
            await _stop.CancelAsync().ConfigureAwait(false);
            await _rounds.WaitAsync(CancellationToken.None).ConfigureAwait(false);
            await _declarations.LeaveSoonAsync().ConfigureAwait(false);
        }
    }

    public Task StopAsync(CancellationToken cancellationToken) => StoppingAsync(cancellationToken);

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public void Dispose() => _stop.Cancel();

    /// <summary>Begins the rounds. The task completes when the workers may begin.</summary>
    private async Task BeginAsync(Declarations declarations, TimeProvider time)
    {
        _rounds = Task.Run(() => RunAsync(declarations, time));

        // A local node's schedules wait for a round, and this code may have removed the last one.
        if (!declarations.HasAny && services.GetRequiredService<TimeMachineClient>().Connection.Gate is null)
        {
            return;
        }

        // Until then, the jobs may belong to another application, or to a schedule that this code has removed.
        await declarations.Answered.WaitAsync(_stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (declarations.Failure is not { } failure || !ApplicationCalls.IsOfOlderLocalNode(failure))
        {
            await _firstRound.Task.WaitAsync(WorkersWait, time, _stop.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private void HoldStart(Task begun, Declarations declarations)
    {
#pragma warning disable VSTHRD002 // The host has no asynchronous step after a successful start. The wait has a limit.
        _ = declarations.HasAny
            ? declarations.Applied.IsCompleted && begun.Wait(StartWait)
            : _firstRound.Task.Wait(ShortWait);
#pragma warning restore VSTHRD002
    }

    private async Task RunAsync(Declarations declarations, TimeProvider time)
    {
        var pause = TimeSpan.Zero;
        await declarations.Applied.WaitAsync(_stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        while (!_stop.IsCancellationRequested)
        {
            var hasSucceeded = await TryRoundAsync(declarations, pause).ConfigureAwait(false);
            var next = Task.Delay(declarations.Pause, time, _stop.Token);

            // The other instances could not write during an outage, so that time does not count as their silence.
            pause = hasSucceeded ? declarations.Pause : TimeSpan.Zero;
            _firstRound.TrySetResult();
            await next.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task<bool> TryRoundAsync(Declarations declarations, TimeSpan pause)
    {
        try
        {
            await declarations.RunRoundAsync(pause, _stop.Token).ConfigureAwait(false);
            ObjectDisposedException.ThrowIf(declarations.IsDisposed, declarations); // Such a round does nothing.
            declarations.FirstSuccess!.TrySetResult();
            return true;
        }
#pragma warning disable CA1031 // The application must go on, and the next round tries again.
        catch (Exception failure)
#pragma warning restore CA1031
        {
            // The workers report an outage.
            var isExpected = failure is TimeMachineException
                || _stop.IsCancellationRequested || declarations.IsDisposed;
            LogFailed(declarations.Log, isExpected ? LogLevel.Debug : LogLevel.Error, failure);
            return false;
        }
    }

    [LoggerMessage("The application could not repeat its declarations.")]
    internal static partial void LogFailed(ILogger logger, LogLevel level, Exception failure);
}
