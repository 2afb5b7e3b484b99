using System.Diagnostics.CodeAnalysis;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Lifecycle;

namespace TimeMachine.Silo.Hosting;

/// <content>The start of a local node. It waits for no other machine, so it has one try.</content>
internal sealed partial class SiloProcess
{
    private partial string? FindHostProblem(ParentProcess? parent) => settings.Use == NodeUse.Cluster
        ? "This program is the local node, which only an application or tm starts. TimeMachine.Silo runs by itself."
        : null;

    private partial ProcessSteps CreateProcess(CancellationTokenSource stop, Action<NodeStartProblem> endWith) =>
        new LocalSteps(settings, stop, endWith, logger, time);

    [SuppressMessage("Performance", "CA1822", Justification = "The method of a silo uses the instance.")]
    private partial Task OpenAsync(ProcessSteps process, StepRunner runner, CancellationToken stop) =>
        runner.OpenAsync(stop);

    private partial int? ReportHostFailure(Exception error)
    {
        if (!IsPortInUse(error))
        {
            return null;
        }

        LogRestPortInUse(settings.Listen.RestPort, error.Message);
        return Failed;
    }

    [LoggerMessage(15, LogLevel.Error, "The port {RestPort} (HTTP) is in use: {Reason}")]
    private partial void LogRestPortInUse(int restPort, string reason);
}
