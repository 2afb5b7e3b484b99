using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Runtime.Services;

namespace TimeMachine.Orleans;

/// <summary>Refuses a silo whose store differs from that of the silos before it. A grain would otherwise miss the jobs
/// and reminders that it has set on another silo.</summary>
/// <remarks>It runs when the silo is listed as joining, and has no grains yet. So of two silos that start together, at
/// least one sees the other. If a store or a silo does not respond, the start goes on, and so does the check.</remarks>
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

    public void Participate(ISiloLifecycle observer) =>
        observer.Subscribe(nameof(StoreCheck), ServiceLifecycleStage.BecomeActive - 1, StartAsync);

    private async Task StartAsync(CancellationToken token)
    {
        await members.Refresh(cancellationToken: token).ConfigureAwait(false);
        var others = members.CurrentSnapshot.Members.Keys.Where(silo => !silo.Equals(self.SiloAddress) && Runs(silo));
        var checks = others.Select(silo => CheckAsync(silo, lifetime.ApplicationStopping)).ToList();
        var first = FindRefusalAsync(checks);
        if (checks.Count > 0 && client.Connection.Gate is { HasNode: true } gate)
        {
            // A local node is the likeliest mistake, and its start has its own limit.
            await gate.WaitForNodeAsync(token).ConfigureAwait(false);
        }

        await ((Task)first.WaitAsync(StartWait, client.Time, token))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!first.IsCompleted)
        {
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
    private async Task<string?> CheckAsync(SiloAddress silo, CancellationToken stopping)
    {
        for (var level = LogLevel.Warning; Runs(silo) && !stopping.IsCancellationRequested; level = LogLevel.Debug)
        {
            if (await TryDescribeAsync(silo, level, stopping).ConfigureAwait(false) is ({ } own, { } other))
            {
                return own == other
                    ? null
                    : $"This silo keeps its jobs in {own}, but the silo {silo} keeps them in {other}. All silos of a "
                        + "cluster need the same database of one store. On several machines, set TimeMachine:Urls to a "
                        + "shared node instead of using a local one.";
            }

            await Task.Delay(Pause, client.Time, stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return null;
    }

    private async Task<(string? Own, string? Other)> TryDescribeAsync(
        SiloAddress silo, LogLevel level, CancellationToken token)
    {
        try
        {
            var other = await GetGrainService(silo).DescribeStoreAsync().ConfigureAwait(false);
            return (await StoreService.DescribeAsync(client, token).ConfigureAwait(false), other);
        }
#pragma warning disable CA1031 // A silo without this service fails in a way that depends on its version of Orleans.
        catch (Exception error)
#pragma warning restore CA1031
        {
            LogUnknown(level, silo, error);
            return default;
        }
    }

    private bool Runs(SiloAddress silo) =>
        members.CurrentSnapshot.GetSiloStatus(silo) is SiloStatus.Joining or SiloStatus.Active;

    [LoggerMessage(LogLevel.Critical, "{Refusal} The silo stops.")]
    private partial void LogRefused(string refusal);

    [LoggerMessage("It is not known yet whether the silo {Silo} uses the same store. The check goes on.")]
    private partial void LogUnknown(LogLevel level, SiloAddress silo, Exception error);
}
