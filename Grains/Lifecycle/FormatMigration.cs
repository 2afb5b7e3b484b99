using Microsoft.Extensions.Logging;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Sealing;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.Legacy;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>The first start on directories in format 1.</summary>
internal sealed partial class FormatMigration(
    LocalNode local, Readiness readiness, NodeServiceOptions options, TimeProvider time, ILogger<FormatMigration> log)
{
    private static readonly TimeSpan MigrationLogEvery = TimeSpan.FromSeconds(5);

    /// <summary>Converts the directories if they are in an older format. The log and <c>/readyz</c> show the progress.
    /// </summary>
    /// <returns>Whether they were converted.</returns>
    public bool Run(NodeMachineOptions node, IFileSystem files, CancellationToken token)
    {
        var migration = new Migration(files, new MigrationOptions
        {
            DataDirectory = node.DataDirectory,
            LogDirectory = node.LogDirectory,
            Log = node.Log,
            JobStore = node.JobStore,

            // All nodes share the last key, which is the cluster's own. The leader encrypts again with the first one.
            Seal = new RouteSeal([options.RouteKeys[^1]]).Seal,
        });
        if (!migration.IsNeeded)
        {
            return false;
        }

        using var locked = DirectoryLock.Take(node.DataDirectory, node.LogDirectory);
        LogMigrationBegins(local.Name, node.DataDirectory);
        var loggedAt = time.GetTimestamp();
        migration.Run(progress =>
        {
            token.ThrowIfCancellationRequested();
            var (done, count, rows) = progress;
            readiness.Note($"the node converts its data from format 1: {done} of {count} replicas, {rows} rows");
            if (done == count || time.GetElapsedTime(loggedAt) >= MigrationLogEvery)
            {
                loggedAt = time.GetTimestamp();
                LogMigrationProgress(local.Name, done, count, rows);
            }
        });
        LogMigrated(local.Name);
        return true;
    }

    [LoggerMessage(LogLevel.Information, "Node {Node} converts '{Directory}' from format 1. The old files stay until "
        + "the new ones are complete, and an interrupted conversion is repeated at the next start.")]
    private partial void LogMigrationBegins(string node, string directory);

    [LoggerMessage(LogLevel.Information, "Node {Node} has converted {Done} of {Count} replicas ({Rows} rows).")]
    private partial void LogMigrationProgress(string node, int done, int count, long rows);

    [LoggerMessage(LogLevel.Information, "Node {Node} has verified its converted data, and removed the old files.")]
    private partial void LogMigrated(string node);
}
