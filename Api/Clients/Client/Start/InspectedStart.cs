using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace TimeMachine.Client;

/// <summary>Keeps a build from hanging if the program's start waits for a job, which never runs under a tool.</summary>
/// <remarks>The tool waits only for the endpoints and for <c>ApplicationStarted</c>. It then writes its document and
/// ends the process.</remarks>
internal sealed partial class InspectedStart(IServiceProvider services, ILogger log)
{
    private const string WebHost = "Microsoft.AspNetCore.Hosting.GenericWebHostService";

    /// <param name="lifetime">The host's lifetime.</param>
    /// <param name="haveServicesStarted">Returns whether all calls of <c>StartAsync</c> have ended.</param>
    public async Task EndIfStuckAsync(IHostApplicationLifetime lifetime, Func<bool> haveServicesStarted)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(
            lifetime.ApplicationStarted, lifetime.ApplicationStopping);
        await WaitForPatienceAsync(ended.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (ended.IsCancellationRequested)
        {
            return;
        }

        LogStuck();

        // A WebApplication builds its endpoints in its last hosted service.
        var last = services.GetServices<IHostedService>().Last();
        if (last.GetType().FullName == WebHost && !haveServicesStarted())
        {
            await last.StartAsync(ended.Token).ConfigureAwait(false);
        }

        NotifyStarted(lifetime);
    }

    /// <summary>The method is public, but in a package on which the client does not depend.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "No tool can load a trimmed program.")]
    private static void NotifyStarted(IHostApplicationLifetime lifetime) =>
        lifetime.GetType().GetMethod("NotifyStarted", Type.EmptyTypes)?.Invoke(lifetime, null);

    private async Task WaitForPatienceAsync(CancellationToken token)
    {
        var options = services.GetRequiredService<IOptions<TimeMachineOptions>>().Value;
        if (options.Handler is InspectionHandler handler)
        {
            await handler.WaitForChangeAsync(token).ConfigureAwait(false);
        }

        await Task.Delay(ApplicationStart.Patience, options.RetryClock, token).ConfigureAwait(false);
    }

    [LoggerMessage(
        LogLevel.Warning,
        "The start may be waiting for a job, but no job runs while a tool inspects the program. The tool goes on "
        + "without the rest of the start.")]
    private partial void LogStuck();
}
