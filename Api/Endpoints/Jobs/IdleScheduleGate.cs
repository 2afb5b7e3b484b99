namespace TimeMachine.Api.Endpoints.Jobs;

/// <summary>Refuses <see cref="RequestOptions.IfSchedulesIdle"/> while a grain may run on a node that would ignore it.
/// </summary>
internal sealed class IdleScheduleGate(IGrainFactory grains, TimeProvider time)
{
    private const int LevelNeeded = 7;

    /// <summary>A description asks all nodes, so all requests of this time share one.</summary>
    private static readonly TimeSpan AskEvery = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private Task<ClusterView>? _view;
    private long _askedAt;

    /// <summary>The level never falls.</summary>
    private volatile bool _isOpen;

    /// <summary>Returns the gate of a host whose grains all run in its own process.</summary>
    public static IdleScheduleGate Open(IGrainFactory grains) => new(grains, TimeProvider.System) { _isOpen = true };

    /// <returns>Null if all nodes know the condition.</returns>
    public async Task<ErrorReply?> CheckAsync()
    {
        if (_isOpen)
        {
            return null;
        }

        Task<ClusterView> asked;
        lock (_lock)
        {
            if (_view is null or { IsFaulted: true } || time.GetElapsedTime(_askedAt) >= AskEvery)
            {
                (_view, _askedAt) = (grains.Cluster().DescribeAsync(), time.GetTimestamp());
            }

            asked = _view;
        }

        if ((await asked).FeatureLevel >= LevelNeeded)
        {
            _isOpen = true;
            return null;
        }

        // Clients then read the schedules themselves, as with an older node, which refuses the parameter.
        return new ErrorReply(
            ErrorCodes.InvalidRequest, $"if_schedules_idle needs feature level {LevelNeeded} on all nodes.");
    }
}
