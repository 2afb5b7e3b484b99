using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;
using TimeMachine.Client;

namespace TimeMachine.Local;

/// <summary>Keeps a local node from running schedules until its application has started, and has removed those that
/// it no longer declares. Otherwise the node would send the jobs of their missed times first.</summary>
internal sealed class ScheduleHold(IServiceProvider services)
{
    /// <summary>The start may hang, and a program may use its node without ever starting its host.</summary>
    private static readonly TimeSpan HoldMax = TimeSpan.FromMinutes(2);

    private readonly TaskCompletionSource _hostBegins = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Before that, <see cref="ApplicationStart"/> cannot tell whether there is a start to wait for.</summary>
    public void NoteHostBegins() => _hostBegins.TrySetResult();

    /// <summary>Runs the node, and passes it a token that is canceled at the end of the hold.</summary>
    public async Task RunAsync(Func<CancellationToken, Task> runNode)
    {
        using var release = new CancellationTokenSource(
            HoldMax, services.GetService<TimeProvider>() ?? TimeProvider.System);
        var node = runNode(release.Token);
        await Task.WhenAny(node, WaitForRemovalsAsync(release.Token)).ConfigureAwait(false);
        await release.CancelAsync().ConfigureAwait(false);
        await node.ConfigureAwait(false);
    }

    private async Task WaitForRemovalsAsync(CancellationToken token)
    {
        if (services.GetService<IHostApplicationLifetime>() is not null
            && services.GetRequiredService<IOptions<TimeMachineOptions>>().Value.RunsJobs)
        {
            await _hostBegins.Task.WaitAsync(token).ConfigureAwait(false);
            await services.GetRequiredService<ApplicationStart>().WaitUntilReadyForJobsAsync(token)
                .ConfigureAwait(false);
        }
    }
}
