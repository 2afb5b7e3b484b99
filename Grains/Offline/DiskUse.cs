using TimeMachine.Storage.Files;

namespace TimeMachine.Grains.Offline;

/// <summary>Finds out whether a node runs on a data directory, even if its files are damaged.</summary>
public static class DiskUse
{
    /// <summary>Returns whether a process holds the directory's lock. A missing directory is not created.</summary>
    /// <exception cref="IOException">The directory cannot be written.</exception>
    public static bool IsLocked(string dataDirectory)
    {
        try
        {
            if (Directory.Exists(dataDirectory))
            {
                DirectoryLock.Take(dataDirectory).Dispose();
            }

            return false;
        }
        catch (DirectoryInUseException)
        {
            return true;
        }
    }
}
