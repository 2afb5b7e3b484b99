using TimeMachine.Api.Hosting;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Membership;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Hosting;

/// <content>The start of a silo. It is retried while the SQL database is unavailable.</content>
internal sealed partial class SiloProcess
{
    private static readonly TimeSpan BackoffMin = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan BackoffMax = TimeSpan.FromSeconds(5);

    /// <summary>Retries <paramref name="start"/> with backoff while the SQL database is unavailable. After each
    /// failure, <paramref name="onAway"/> receives the number of the try, the next pause, and the error.</summary>
    public static async Task<T> StartAsync<T>(
        Func<CancellationToken, Task<T>> start,
        TimeProvider time,
        Action<int, TimeSpan, Exception> onAway,
        CancellationToken cancellation)
    {
        var pause = BackoffMin;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                return await start(cancellation);
            }
            catch (Exception error) when (SqlDatabase.IsAway(error) && !SqlDatabase.IsMisconfigured(error))
            {
                onAway(attempt, pause, error);
            }

            await Task.Delay(pause, time, cancellation);
            pause = TimeSpan.FromTicks(Math.Min(pause.Ticks * 2, BackoffMax.Ticks));
        }
    }

    /// <summary>A parent has chosen the directories, and knows whether they are meant to last.</summary>
    private partial string? FindHostProblem(ParentProcess? parent) =>
        parent is null ? UnsafeDisks.FindRisk(settings) : null;

    private partial ProcessSteps CreateProcess(CancellationTokenSource stop, Action<NodeStartProblem> endWith) =>
        new SiloSteps(settings, stop, endWith, logger, time);

    private async partial Task OpenAsync(ProcessSteps process, StepRunner runner, CancellationToken stop)
    {
        try
        {
            await StartAsync(_ => SteppedJoin.RunAsync(OpenOnceAsync, time, logger), time, OnAway, stop);
        }
        catch (OrleansLifecycleCanceledException error) when (stop.IsCancellationRequested)
        {
            throw new OperationCanceledException(error.Message, error, stop);
        }

        async Task<StepRunner> OpenOnceAsync()
        {
            // The previous try may have failed after its join.
            await runner.CloseBackToAsync(NodeSteps.FirstRepeated, CancellationToken.None);
            try
            {
                await runner.OpenAsync(stop);
                return runner;
            }
            catch when (!stop.IsCancellationRequested && !process.HasJoined)
            {
                // A failed join leaves open ports and timers, which must not stay during the pause before the next try.
                await runner.CloseBackToAsync(NodeSteps.FirstRepeated, CancellationToken.None);
                throw;
            }
        }

        // Log only the message: the exception's data may hold the connection string.
        void OnAway(int attempt, TimeSpan pause, Exception error)
        {
            process.NoteSqlWait();
            LogSqlAway(attempt, pause.TotalSeconds, error.GetBaseException().Message);
        }
    }

    private partial int? ReportHostFailure(Exception error)
    {
        if (SqlDatabase.IsMisconfigured(error))
        {
            LogMisconfigured(SqlSettings.Section + ":ConnectionString", PostgresTls.Explain(error));
            return BadConfiguration;
        }

        if (IsPortInUse(error))
        {
            var listen = settings.Listen;
            LogPortInUse(listen.SiloPort, listen.GatewayPort, listen.RestPort, error.Message);
            return Failed;
        }

        return null;
    }

    [LoggerMessage(3, LogLevel.Warning,
        "The SQL database is unreachable (try {Attempt}), trying again in {PauseSeconds} s: {Reason}")]
    private partial void LogSqlAway(int attempt, double pauseSeconds, string reason);

    [LoggerMessage(4, LogLevel.Error, "{Key} is refused by the database: {Reason}")]
    private partial void LogMisconfigured(string key, string reason);

    [LoggerMessage(8, LogLevel.Error,
        "One of the ports {SiloPort} (nodes), {GatewayPort} (clients), {RestPort} (HTTP) is in use: {Reason}")]
    private partial void LogPortInUse(int siloPort, int gatewayPort, int restPort, string reason);
}
