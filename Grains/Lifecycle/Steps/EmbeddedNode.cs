using Microsoft.Extensions.Logging;
using TimeMachine.Grains.Failures;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>Runs the <see cref="NodeSteps"/> in a silo of another host. It opens them once the silo is a member of the
/// cluster, and closes them before the silo leaves.</summary>
internal sealed class EmbeddedNode(NodeService node, TimeProvider time, ILogger<NodeService> log)
    : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private readonly StepRunner _steps = new(NodeSteps.All, new NodeParts(node), time, log);
    private readonly CancellationTokenSource _stopping = new();
    private readonly CancellationTokenSource _hurry = new();
    private Task _run = Task.CompletedTask;

    public void Participate(ISiloLifecycle observer) => observer.Subscribe(
        nameof(EmbeddedNode), ServiceLifecycleStage.Active, StartAsync, StopAsync);

    /// <summary>A silo that failed or was killed is disposed of without a complete stop. The container calls this
    /// before it disposes of the services that the steps use.</summary>
    public void Dispose()
    {
        _hurry.Cancel();
        _stopping.Cancel();
#pragma warning disable VSTHRD002 // The steps run on the thread pool, and each has a time limit.
        _run.Wait();
#pragma warning restore VSTHRD002
        _hurry.Dispose();
        _stopping.Dispose();
    }

    private Task StartAsync(CancellationToken cancellationToken)
    {
        _run = Task.Run(() => RunAsync(_stopping.Token), CancellationToken.None);
        _run.EndProcessOnFailure(CancellationToken.None);
        return Task.CompletedTask;
    }

    private async Task StopAsync(CancellationToken cancellationToken)
    {
        await using var hurrying = cancellationToken.Register(_hurry.Cancel);
        await _stopping.CancelAsync();
        await _run.WaitAsync(CancellationToken.None);
    }

    private async Task RunAsync(CancellationToken stopping)
    {
        try
        {
            await _steps.OpenAsync(stopping);
            await Task.Delay(Timeout.Infinite, stopping);
        }
        catch (OperationCanceledException)
        {
            // The silo stops, or a step could not open and has reported why.
            await _steps.CloseAsync(_hurry.Token);
        }
    }
}
