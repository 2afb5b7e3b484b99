using Microsoft.Extensions.Logging;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Backups;

/// <summary>Remembers the last restore through this node, so that its next backup does not wait for a day.</summary>
/// <remarks>The note is a file, because the node that <c>tm --local</c> starts for a restore makes no backups.
/// Format: docs/formats/backup.md.</remarks>
internal sealed partial class RestoreNote(NodeServiceOptions options, TimeProvider time, ILogger<RestoreNote> log)
{
    private const string NewCluster = "new cluster";

    /// <summary>A restore counts as complete after this time without a page.</summary>
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(30);

    private readonly string _path = Path.Combine(options.Node.DataDirectory, "last-restore");
    private readonly Lock _lock = new();

    /// <summary>A failure is only logged, because the restore matters more than the time of the next backup.</summary>
    public void NotePage(bool isNewCluster)
    {
        try
        {
            lock (_lock)
            {
                File.WriteAllText(_path, isNewCluster ? NewCluster : "");
                File.SetLastWriteTimeUtc(_path, time.GetUtcNow().UtcDateTime);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogNotNoted(error.Message);
        }
    }

    /// <summary>Returns the last restore; null if there was none, or it is still running.</summary>
    /// <exception cref="IOException">The note cannot be read.</exception>
    public (DateTimeOffset LastPageAt, bool IsNewCluster)? FindComplete()
    {
        lock (_lock)
        {
            if (!File.Exists(_path))
            {
                return null;
            }

            var pageAt = new DateTimeOffset(File.GetLastWriteTimeUtc(_path));
            return pageAt + Silence <= time.GetUtcNow() ? (pageAt, File.ReadAllText(_path) == NewCluster) : null;
        }
    }

    [LoggerMessage(LogLevel.Warning, "Make a backup after this restore, because the node cannot note it: {Reason}")]
    private partial void LogNotNoted(string reason);
}
