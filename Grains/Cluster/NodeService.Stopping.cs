namespace TimeMachine.Grains.Cluster;

internal sealed partial class NodeService
{
    private static readonly TimeSpan HandoverMax = TimeSpan.FromSeconds(12);
    private static readonly TimeSpan FinishMax = TimeSpan.FromSeconds(3);

    public async Task HandOverAsync(CancellationToken cancellationToken)
    {
        _isStopping = true;
        if (_host is { } host && await host.HandOverAsync(HandoverMax, cancellationToken) is > 0 and var left)
        {
            LogLeftLeading(Name, left);
        }
    }

    /// <summary>Hands over this node's leaderships, so that no recipient gets a job twice; then closes the disk.
    /// </summary>
    private async Task StopAsync(CancellationToken cancellationToken)
    {
        _isStopping = true;
        await _stopping.CancelAsync();
        await _ended.WaitAsync(CancellationToken.None);
        if (_host is not { } host)
        {
            return;
        }

        await HandOverAsync(cancellationToken);

        // This node may still lead vnodes. Unless it commits their outcomes, it repeats those jobs after a restart.
        await host.FinishClaimsAsync(FinishMax, cancellationToken);
        await NoteDiskAsync(host, CancellationToken.None);
        _host = null;
        await Task.Run(host.Dispose, CancellationToken.None);
    }
}
