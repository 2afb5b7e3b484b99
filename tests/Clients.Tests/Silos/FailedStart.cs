namespace TimeMachine.Clients.Tests.Silos;

/// <summary>Stops the grain directory of a silo that is disposed of without a stop, as after a failed start. The
/// directory would otherwise spin until the process ends. Its type is internal to Orleans.</summary>
internal sealed class FailedStart(IServiceProvider services) : ILifecycleParticipant<ISiloLifecycle>, IAsyncDisposable
{
    private readonly object _directory = services.GetRequiredService(
        typeof(Silo).Assembly.GetType("Orleans.Runtime.GrainDirectory.LocalGrainDirectory", throwOnError: true)!);

    private bool _isActive;

    public void Participate(ISiloLifecycle observer) => observer.Subscribe(
        nameof(FailedStart), ServiceLifecycleStage.Active, _ => Task.FromResult(_isActive = true));

    public ValueTask DisposeAsync() =>
        _isActive ? default : new((Task)_directory.GetType().GetMethod("StopAsync")!.Invoke(_directory, [])!);
}
