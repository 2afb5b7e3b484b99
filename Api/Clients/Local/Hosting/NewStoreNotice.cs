using Microsoft.Extensions.Logging;

namespace TimeMachine.Local;

/// <summary>Reports a new, empty store. An application that starts in the wrong directory would otherwise look as if
/// it had lost its jobs.</summary>
/// <param name="otherPlaces">The directories in which an earlier start may have stored jobs.</param>
/// <param name="log">The application's log.</param>
internal sealed partial class NewStoreNotice(IEnumerable<string> otherPlaces, ILogger log)
{
    public void Log(LocalDirectory directory)
    {
        LogNew(directory.FullPath);
        foreach (var other in otherPlaces.Where(HasStore))
        {
            LogOther(other, directory.FullPath);
        }
    }

    private static bool HasStore(string path) => Directory.Exists(Path.Combine(path, NodeFolder.FirstNode));

    [LoggerMessage(LogLevel.Information, "The local node creates a new, empty store in {Directory}.")]
    private partial void LogNew(string directory);

    [LoggerMessage(
        LogLevel.Warning,
        "Another store of jobs is in {Other}, and its jobs do not run. The application uses the new one in "
        + "{Directory}. If that is wrong, put the absolute path into TimeMachine:LocalNode:Directory.")]
    private partial void LogOther(string other, string directory);
}
