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
        var options = services.GetRequiredService<IOptions<TimeMachineOptions>>().Value;
        using var release = new CancellationTokenSource(HoldMax, options.RetryClock);
        var node = runNode(release.Token);
        var removals = options.RunsJobs ? WaitForRemovalsAsync(release.Token) : Task.CompletedTask;
        await Task.WhenAny(node, removals).ConfigureAwait(false);

        // The wait fails if the application is disposed of during its start. Its node is then about to stop.
        if (!removals.IsFaulted)
        {
            await release.CancelAsync().ConfigureAwait(false);
        }

        await node.ConfigureAwait(false);
    }

    private async Task WaitForRemovalsAsync(CancellationToken token)
    {
        if (services.GetService<IHostApplicationLifetime>() is not null)
        {
            await _hostBegins.Task.WaitAsync(token).ConfigureAwait(false);
            await services.GetRequiredService<ApplicationStart>().WaitAsync(token).ConfigureAwait(false);
            var round = services.GetRequiredService<Declarations>().FirstSuccess?.Task ?? Task.CompletedTask;
            await round.WaitAsync(token).ConfigureAwait(false);
        }
    }
}
