namespace TimeMachine.Api.Hosting;

/// <summary>The separate process is ready if the cluster responds. A result is reused for half a second.</summary>
internal sealed class ClusterReadiness(IGrainFactory grains, TimeProvider clock) : IReadiness, IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FreshFor = TimeSpan.FromMilliseconds(500);
    private readonly SemaphoreSlim _one = new(1, 1);
    private ReadinessReport? _latest;
    private long _latestAt;

    public async ValueTask<ReadinessReport> CheckAsync(CancellationToken cancellationToken)
    {
        await _one.WaitAsync(cancellationToken);
        try
        {
            if (_latest is null || clock.GetElapsedTime(_latestAt) > FreshFor)
            {
                _latest = await AskAsync(cancellationToken);
                _latestAt = clock.GetTimestamp();
            }

            return _latest;
        }
        finally
        {
            _one.Release();
        }
    }

    public void Dispose() => _one.Dispose();

    private async Task<ReadinessReport> AskAsync(CancellationToken cancellationToken)
    {
        try
        {
            var view = await grains.Cluster().DescribeAsync().WaitAsync(Patience, clock, cancellationToken);
            return view switch
            {
                { Error: { } error } => new ReadinessReport(false, error.Message),
                { SystemLeader: null } => new ReadinessReport(false, "the system group has no leader"),
                _ => new ReadinessReport(true, "the cluster responds"),
            };
        }
        // Any failure means that the process is not ready. The next probe retries.
        catch (Exception error) when (!cancellationToken.IsCancellationRequested)
        {
            return new ReadinessReport(false, $"the cluster does not respond ({error.GetType().Name})");
        }
    }
}
