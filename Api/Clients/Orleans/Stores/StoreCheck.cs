using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.Services;

namespace TimeMachine.Orleans;

/// <summary>Refuses a silo whose store differs from that of the silos before it. A grain would otherwise miss the jobs
/// and reminders that it has set on another silo.</summary>
/// <remarks>It runs when the silo is listed as joining, and has no grains yet. So of two silos that start together, at
/// least one sees the other. If a shared store or a silo does not respond, the start and the check go on, and
/// <see cref="StoreHold"/> holds the changes.</remarks>
internal sealed partial class StoreCheck(
    IServiceProvider services,
    TimeMachineClient client,
    IClusterMembershipService members,
    ILocalSiloDetails self,
    IHostApplicationLifetime lifetime,
    ILogger<StoreCheck> log) : GrainServiceClient<IStoreService>(services), ILifecycleParticipant<ISiloLifecycle>
{
    private static readonly TimeSpan StartWait = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(2);

    private readonly StoreHold _hold = new(client);

    public void Participate(ISiloLifecycle observer) =>
        observer.Subscribe(nameof(StoreCheck), ServiceLifecycleStage.BecomeActive - 1, StartAsync);

    private async Task StartAsync(CancellationToken token)
    {
        await members.Refresh(cancellationToken: token).ConfigureAwait(false);
        var others = members.CurrentSnapshot.Members.Keys.Where(silo => !silo.Equals(self.SiloAddress) && Runs(silo));
        var checks = new List<Task<string?>>();
        var storeWaits = new List<Task>();
        foreach (var silo in others)
        {
            var noAnswer = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            checks.Add(CheckAsync(silo, noAnswer, lifetime.ApplicationStopped));
            storeWaits.Add(Task.WhenAny(checks[^1], noAnswer.Task));
        }

        var first = FindRefusalAsync(checks);
        if (client.Connection.Gate is { HasNode: true })
        {
            // A second local node is the likeliest mistake, so this start waits until both stores respond.
            await Task.WhenAny(first, Task.WhenAll(storeWaits)).WaitAsync(token).ConfigureAwait(false);
        }

        await ((Task)first.WaitAsync(StartWait, client.Time, token))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!first.IsCompleted)
        {
            _hold.Enforce(first);
            _ = StopIfRefusedAsync(first);
        }
        else if (await first.ConfigureAwait(false) is { } refusal)
        {
            throw new InvalidOperationException(refusal);
        }
    }

    private static async Task<string?> FindRefusalAsync(List<Task<string?>> checks)
    {
        await foreach (var check in Task.WhenEach(checks).ConfigureAwait(false))
        {
            if (await check.ConfigureAwait(false) is { } refusal)
            {
                return refusal;
            }
        }

        return null;
    }

    private async Task StopIfRefusedAsync(Task<string?> check)
    {
        if (await check.WaitAsync(CancellationToken.None).ConfigureAwait(false) is { } refusal)
        {
            LogRefused(refusal);

            // The host would stop with the status 0, as if nothing were wrong.
            Environment.ExitCode = 1;
            lifetime.StopApplication();
        }
    }

    /// <returns>Null if the silo has the same store, or if one of the two silos has stopped.</returns>
    private async Task<string?> CheckAsync(SiloAddress silo, TaskCompletionSource noAnswer, CancellationToken stopped)
    {
        for (var level = LogLevel.Warning; Runs(silo) && !stopped.IsCancellationRequested; level = LogLevel.Debug)
        {
            var (own, other, isStoreDown) = await TryDescribeAsync(silo, level, stopped).ConfigureAwait(false);
            if (own is not null && other is not null && own != other)
            {
                return $"This silo keeps its jobs in {own}, but the silo {silo} keeps them in {other}. All silos of a "
                    + "cluster need the same database of one store. Local nodes need the same directory, so silos "
                    + "on several machines need a shared node in TimeMachine:Urls.";
            }

            if (own is not null && other is not null)
            {
                break;
            }

            if (!isStoreDown)
            {
                _hold.End(silo);
                noAnswer.TrySetResult();
            }

            await Task.Delay(Pause, client.Time, stopped).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        _hold.End(silo);
        return null;
    }

    private async Task<(string? Own, string? Other, bool IsStoreDown)> TryDescribeAsync(
        SiloAddress silo, LogLevel level, CancellationToken token)
    {
        var hasResponded = false;
        try
        {
            // The other silo needs longer than this start to say that its store is down.
            await GetGrainService(silo).PingAsync().ConfigureAwait(false);
            hasResponded = true;
            _hold.Begin(silo);
            var other = await GetGrainService(silo).DescribeStoreAsync().ConfigureAwait(false);
            return (await StoreService.DescribeAsync(client, token).ConfigureAwait(false), other, false);
        }
#pragma warning disable CA1031 // A silo without this service fails in a way that depends on its version of Orleans.
        catch (Exception error)
#pragma warning restore CA1031
        {
            LogUnknown(level, silo, error);
            var isLate = error is TimeoutException or TimeMachineException { Error.IsTransient: true };
            return (null, null, hasResponded && isLate);
        }
    }

    private bool Runs(SiloAddress silo) =>
        members.CurrentSnapshot.GetSiloStatus(silo) is SiloStatus.Joining or SiloStatus.Active;

    [LoggerMessage(LogLevel.Critical, "{Refusal} The silo stops.")]
    private partial void LogRefused(string refusal);

    [LoggerMessage("It is not known yet whether the silo {Silo} uses the same store. The check goes on.")]
    private partial void LogUnknown(LogLevel level, SiloAddress silo, Exception error);
}
