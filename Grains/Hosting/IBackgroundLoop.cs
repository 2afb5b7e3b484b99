namespace TimeMachine.Grains.Hosting;

/// <summary>Work that runs beside the node's thread while the node is open.</summary>
internal interface IBackgroundLoop
{
    /// <summary>Runs until the work is done or the node stops. Before the stop, an error ends the process.</summary>
    public Task RunAsync(NodeHost host, CancellationToken stopping);
}
