using System.Net;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Direct;
using TimeMachine.Grains.Offline;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Plans;

namespace TimeMachine.Silo.Hosting;

/// <summary>The steps of a local node's process. It has no silo and no SQL database.</summary>
internal sealed class LocalSteps(
    SiloSettings settings,
    CancellationTokenSource stop,
    Action<NodeStartProblem> endWith,
    ILogger logger,
    TimeProvider time) : ProcessSteps(settings, stop, endWith, logger, time)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    private readonly PlanStart _start = new(settings, logger);
    private PlanRecord? _stored;

    public override async Task ReadPlanAsync(CancellationToken token)
    {
        // The node of a killed application may still write to the files.
        while (DiskUse.IsLocked(Settings.Node.DataDirectory))
        {
            NoteWait("another process has the node's disk");
            await Task.Delay(Pause, Time, token);
        }

        _stored = await _start.PrepareAsync(token);
    }

    public override string? FindFullDisk(Exception error) => PlanStart.IsOfFullDisk(error) ? _start.Shortage : null;

    public override Task AnnounceRestAsync()
    {
        ParentProcess.ReportListening();
        return base.AnnounceRestAsync();
    }

    protected override WebApplication Build(Action<NodeStartProblem, string> cannotStart)
    {
        var stored = _stored!;
        var host = new ProcessHost(Settings, cannotStart);
        var options = host.NodeOptions with
        {
            Use = Settings.Use,
            AreSchedulesHeld = Settings.AreSchedulesHeld,
            ClusterIdentity = stored.Identity,
            RouteKeys = [.. Settings.Encryption.ReadKeys(), .. stored.RouteKeys.Select(Convert.FromBase64String)],
            PlanOnDisk = stored.Plan,
            OnReady = ParentProcess.ReportReady,
        };
        var services = host.Builder.Services;
        services.AddSingleton<IHostLifetime, ChildLifetime>();
        LocalSocket.AddTo(services, Settings);

        // The pool's thread that reads a request also runs it, and the one that completes a response also sends it.
        services.Configure<SocketTransportOptions>(static sockets => sockets.UnsafePreferInlineScheduling = true);
        var address = new IPEndPoint(IPAddress.Parse(Settings.Listen.Address), Settings.Listen.RestPort);
        DirectNode.AddTo(services, options, address, _start.Directory, stored);
        return host.Build(options, Time);
    }
}
