namespace TimeMachine.Silo.Hosting;

/// <summary>Replaces the host's default lifetime, which would stop the node at a signal. The
/// <see cref="ParentProcess"/> decides when the node stops.</summary>
internal sealed class ChildLifetime : IHostLifetime
{
    public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
