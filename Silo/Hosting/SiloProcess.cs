using System.Net.Sockets;
using System.Runtime.InteropServices;
using Microsoft.AspNetCore.Connections;
using TimeMachine.Api.Connections;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Failures;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Grains.Memory;
using TimeMachine.Grains.Messages;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Hosting;

/// <summary>Runs the <see cref="NodeSteps"/> in a node's own process. A failure ends the process, with an exit status
/// that tells a supervisor whether to restart it. A silo and a local node each have their own part of this class.
/// </summary>
internal sealed partial class SiloProcess(SiloSettings settings, ILogger logger, TimeProvider time)
{
    /// <summary>The node was stopped on request.</summary>
    public const int Stopped = 0;

    /// <summary>An error ended the node; a restart may help.</summary>
    public const int Failed = 1;

    /// <summary>A restart does not help until the settings are changed.</summary>
    public const int BadConfiguration = 2;

    /// <summary>A restart does not help until an operator decides what to do with the disk or the plan.</summary>
    public const int NeedsDecision = 3;

    /// <summary>Another process uses the node's name or directories; a restart helps once it has ended.</summary>
    public const int InUse = 4;

    /// <summary>The disk is too full to start; a restart helps once there is room.</summary>
    public const int StorageFull = 5;

    /// <summary>After this time, a stop no longer waits for handovers and open requests.</summary>
    private static readonly TimeSpan HurryAfter = TimeSpan.FromSeconds(40);

    private volatile int _status = Stopped;

    /// <summary>The steps of the node. A test adds its own between them.</summary>
    public IReadOnlyList<NodeStep> Steps { get; init; } = NodeSteps.All;

    /// <summary>How long a node that serves nothing any more tries to remove itself from the list of members.</summary>
    public TimeSpan LeaveMax { get; init; } = TimeSpan.FromSeconds(3);

    /// <summary>Limits the sum of the steps' own limits, because supervisors kill a node after 60 s.</summary>
    public TimeSpan StopMax { get; init; } = TimeSpan.FromSeconds(52);

    /// <summary>Runs the node until SIGTERM, SIGINT or its parent's request, and returns the exit status.</summary>
    public async Task<int> RunAsync(ParentProcess? parent)
    {
        using var stop = new CancellationTokenSource();
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Ask);
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Ask);
        using var request = parent?.StopRequest.Register(stop.Cancel);
        using var failures = new ProcessFailures(FatalErrors.End);
        PrivateFiles.Begin();
        return CheckMachine(parent) ?? (TryAddFirstKey() ? await RunOrAbandonAsync(stop) : Failed);

        void Ask(PosixSignalContext context)
        {
            context.Cancel = true;
            if (settings.Use == NodeUse.Cluster)
            {
                stop.Cancel();
            }
            else
            {
                ParentProcess.ReportSignal();
            }
        }
    }

    /// <summary>Without the SQL database, Orleans would try to leave the cluster for minutes, and ignores cancellation.
    /// So this abandons the host, and the process must end.</summary>
    private async Task<int> RunOrAbandonAsync(CancellationTokenSource stop)
    {
        var (process, runner) = CreateSteps(stop);
        var run = RunAsync(process, runner, stop);
        if (await Task.WhenAny(run, WaitUntilOverdueAsync(runner, stop.Token)) == run)
        {
            return await run;
        }

        if (runner.WaitUntilClosedAsync(NodeSteps.FirstServing).IsCompleted)
        {
            LogNotLeft(LeaveMax.TotalSeconds);
            return ReportStop(runner.HasCloseFailed);
        }

        LogNotStopped(StopMax.TotalSeconds);
        return ReportStop(hasCloseFailed: true);
    }

    private async Task WaitUntilOverdueAsync(StepRunner runner, CancellationToken stop)
    {
        await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var served = runner.WaitUntilClosedAsync(NodeSteps.FirstServing);
        await served.WaitAsync(StopMax, time, CancellationToken.None)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (served.IsCompleted)
        {
            await Task.Delay(LeaveMax, time, CancellationToken.None);
        }
    }

    /// <returns>The exit status if the node must not start.</returns>
    private int? CheckMachine(ParentProcess? parent)
    {
        try
        {
            var refusal = WritableDirectories.FindProblem(settings.Node)
                ?? UnsafeDisks.FindUnsyncable(settings)
                ?? FindHostProblem(parent)
                ?? settings.Memory.Refuse(hasData: settings.StoredReplicaCount > 0)
                ?? (ProcessDescriptors.Limit is { } limit ? DescriptorNeed.Of(settings).Refuse(limit) : null);
            if (refusal is not null)
            {
                LogBadSettings(refusal);
                return BadConfiguration;
            }

            LimitHeap(settings.Memory);
            return null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogUnreadable(error.Message);
            return Failed;
        }
    }

    private void LimitHeap(MemoryBudget memory)
    {
        if (!memory.Limit.IsBinding)
        {
            return;
        }

        if (memory.ExcessMib > 0)
        {
            LogMemoryExceeded(memory.ExcessMib, memory.Limit.Mib);
            return;
        }

        MemoryLimit.LimitHeap(memory.HeapBytes);
    }

    private bool TryAddFirstKey()
    {
        try
        {
            if (FirstKey.AddTo(settings) is { } file)
            {
                LogFirstKey(ShellCommand.Of($"curl -H {"@" + file}"));
            }

            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogNoFirstKey(error.Message);
            return false;
        }
    }

    public static int StatusOf(NodeStartProblem problem) => problem switch
    {
        NodeStartProblem.Failed => Failed,
        NodeStartProblem.InUse => InUse,
        NodeStartProblem.NeedsDecision => NeedsDecision,
        NodeStartProblem.StorageFull => StorageFull,
        _ => throw new ArgumentOutOfRangeException(nameof(problem), problem, "not a problem that is known"),
    };

    /// <summary>Runs the node until <paramref name="stop"/> is canceled, and returns the exit status. The node cancels
    /// it too if it cannot start.</summary>
    public Task<int> RunAsync(CancellationTokenSource stop)
    {
        var (process, runner) = CreateSteps(stop);
        return RunAsync(process, runner, stop);
    }

    private (ProcessSteps Process, StepRunner Runner) CreateSteps(CancellationTokenSource stop)
    {
        var process = CreateProcess(stop, EndWith);
        return (process, new StepRunner(Steps, new NodeParts(process), time, logger));

        void EndWith(NodeStartProblem problem)
        {
            _status = StatusOf(problem);
            stop.Cancel();
        }
    }

    private async Task<int> RunAsync(ProcessSteps process, StepRunner runner, CancellationTokenSource stop)
    {
        if (await TryServeAsync(process, runner, stop.Token) is { } failure)
        {
            _status = failure;
        }

        await stop.CancelAsync();
        using var hurry = new CancellationTokenSource(HurryAfter, time);
        await runner.CloseAsync(hurry.Token);
        return ReportStop(runner.HasCloseFailed);
    }

    /// <summary>Opens the steps, and waits until the node must stop.</summary>
    /// <returns>The exit status if the start has failed.</returns>
    private async Task<int?> TryServeAsync(ProcessSteps process, StepRunner runner, CancellationToken stop)
    {
        try
        {
            await OpenAsync(process, runner, stop);
            await Task.Delay(Timeout.Infinite, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            if (_status == Stopped)
            {
                LogGivenUp(settings.Node.Name);
            }
        }
        catch (Exception error)
        {
            return ReportFailedStart(error, process);
        }

        return null;
    }

    /// <returns>The exit status.</returns>
    private int ReportFailedStart(Exception error, ProcessSteps process)
    {
        switch (error)
        {
            case BadSettingsException:
                LogBadSettings(error.Message);
                return BadConfiguration;
            case SqlMismatchException:
                LogNotStarted(error.Message);
                return NeedsDecision;
            case var _ when process.FindFullDisk(error) is { } shortage:
                LogNotStarted(shortage);
                return StorageFull;
            case var _ when ReportHostFailure(error) is { } status:
                return status;
            default:
                // If the node has already reported a problem, keep that status: it is more specific.
                LogFailed(logger, error, settings.Node.Name);
                return _status == Stopped ? Failed : _status;
        }
    }

    private partial string? FindHostProblem(ParentProcess? parent);

    private partial ProcessSteps CreateProcess(CancellationTokenSource stop, Action<NodeStartProblem> endWith);

    private partial Task OpenAsync(ProcessSteps process, StepRunner runner, CancellationToken stop);

    /// <returns>The exit status; null if the error is not specific to this host.</returns>
    private partial int? ReportHostFailure(Exception error);

    private int ReportStop(bool hasCloseFailed)
    {
        var status = _status == Stopped && hasCloseFailed ? Failed : _status;
        LogStopped(settings.Node.Name, status);
        return status;
    }

    private static bool IsPortInUse(Exception error) => SqlErrors.Causes(error).Any(cause =>
        cause is AddressInUseException or SocketException { SocketErrorCode: SocketError.AddressAlreadyInUse });
}
