using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Logging;

namespace Aspire.Hosting.TimeMachine;

/// <summary>Holds the temporary data of one run, in the app host's <c>obj</c> folder.</summary>
/// <remarks>Only tests dispose of an app host, and a node outlives it for a moment. So each run locks a file beside its
/// directory, and deletes the directories that are not locked.</remarks>
internal sealed partial class TemporaryDirectory : IDisposable
{
    private readonly ILogger _logger;
    private readonly string _path;
    private readonly FileStream _lock;

    public TemporaryDirectory(IAspireStore store, ILogger<TemporaryDirectory> logger)
    {
        _logger = logger;
        var runs = Directory.CreateDirectory(Path.Combine(store.BasePath, "time-machine")).FullName;
        foreach (var earlier in Directory.GetDirectories(runs))
        {
            DeleteIfUnused(earlier);
        }

        _path = Path.Combine(runs, Path.GetRandomFileName());
        _lock = Lock(_path);
    }

    public string PathOf(string resource) => Path.Combine(_path, resource);

    public void Dispose()
    {
        _lock.Dispose();
        DeleteIfUnused(_path);
    }

    private static FileStream Lock(string directory) => new(
        directory + ".lock", FileMode.OpenOrCreate, FileAccess.Write, FileShare.None, 0, FileOptions.DeleteOnClose);

    private void DeleteIfUnused(string directory)
    {
        try
        {
            using var unused = Lock(directory);
            Directory.Delete(directory, recursive: true);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            LogKept(directory, error.Message);
        }
    }

    [LoggerMessage(LogLevel.Debug, "{Directory} is left for a later run to delete: {Reason}")]
    private partial void LogKept(string directory, string reason);
}
