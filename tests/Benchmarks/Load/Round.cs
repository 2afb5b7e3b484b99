using TimeMachine.Benchmarks.Load.Goals;

namespace TimeMachine.Benchmarks.Load;

/// <summary>Runs the workloads of one round. They share a cluster where they can, and a peer runs without one.
/// </summary>
internal sealed class Round(LoadOptions options) : IDisposable
{
    private Target? _target;

    /// <summary>Runs the workload that a result is named after.</summary>
    public async Task RunAsync(WorkloadResult result)
    {
        if (Peer.Find(result.Name) is { } peer)
        {
            EndCluster();
            await peer.RunAsync(options, result);
            return;
        }

        var workload = Workload.Find(result.Name)!;
        if (_target is null || workload.NewCluster is not null)
        {
            EndCluster();
            _target = await Target.StartAsync(options, workload.NewCluster);

            // This fails at once if a node cannot be reached.
            await NodeCosts.ReadAsync(_target);
            var nowhere = new UriBuilder(Uri.UriSchemeHttp, options.Listen).Uri;
            await _target.PutRouteAsync(JobText.LaterRoute, nowhere, isPaused: true);
        }

        if (workload.NeedsWarmUp)
        {
            await LoadBenchmark.WarmUpAsync(_target, result);
        }

        await workload.RunAsync(_target, result);
        if (workload.EndsCluster)
        {
            EndCluster();
        }
    }

    public void Dispose() => EndCluster();

    private void EndCluster()
    {
        _target?.Dispose();
        _target = null;
    }
}
