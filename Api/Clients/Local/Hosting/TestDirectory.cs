using Microsoft.Extensions.Logging;

namespace TimeMachine.Local;

/// <summary>The temporary directory of one test host's node.</summary>
/// <remarks>Many tests never dispose of their host, and a node ends only after its parent. So each host locks a file
/// beside its directory, and deletes the directories whose locks are free.</remarks>
internal sealed partial class TestDirectory(ILogger log) : IDisposable
{
    private const string Prefix = "time-machine-test-host-";
    private const string LockSuffix = ".lock";
    private FileStream? _lock;

    public string FullPath { get; } = Path.Combine(Path.GetTempPath(), Prefix + Guid.NewGuid().ToString("N"));

    /// <summary>Reserves the directory until <see cref="Dispose"/>, which deletes it.</summary>
    public TestDirectory Open()
    {
        foreach (var earlier in Directory.GetDirectories(Path.GetTempPath(), Prefix + "*"))
        {
            DeleteIfUnused(earlier);
        }

        _lock = Lock(FullPath, FileMode.CreateNew);
        LogTemporary(FullPath);
        return this;
    }

    public void Dispose()
    {
        _lock?.Dispose();
        DeleteIfUnused(FullPath);
    }

    private static FileStream Lock(string directory, FileMode mode) =>
        new(directory + LockSuffix, mode, FileAccess.Write, FileShare.None);

    /// <summary>A directory without a lock file is not ours.</summary>
    private void DeleteIfUnused(string directory)
    {
        try
        {
            using (Lock(directory, FileMode.Open))
            {
                Directory.Delete(directory, recursive: true);
            }

            File.Delete(directory + LockSuffix);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogKept(directory, error.Message);
        }
    }

    [LoggerMessage(
        LogLevel.Information,
        "This is a test host, so its local node uses the temporary directory {Directory}. To choose another one, set "
        + "TimeMachine:LocalNode:Directory in the test.")]
    private partial void LogTemporary(string directory);

    [LoggerMessage(LogLevel.Debug, "{Directory} is left for a later test to delete: {Reason}")]
    private partial void LogKept(string directory, string reason);
}
