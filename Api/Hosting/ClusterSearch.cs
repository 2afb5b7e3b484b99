namespace TimeMachine.Api.Hosting;

/// <summary>Retries until the cluster is found, and logs the reason at intervals.</summary>
internal sealed partial class ClusterSearch(TimeProvider clock, ILogger<ClusterSearch> log)
    : IClientConnectionRetryFilter
{
    private const int TriesPerWord = 30;
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private int _tries;

    public async Task<bool> ShouldRetryConnectionAttempt(Exception exception, CancellationToken cancellationToken)
    {
        if (_tries++ % TriesPerWord == 0)
        {
            LogNotFound(_tries, exception.GetType().Name, PostgresTls.Explain(exception.GetBaseException()));
        }

        await Task.Delay(Pause, clock, cancellationToken);
        return !cancellationToken.IsCancellationRequested;
    }
}
