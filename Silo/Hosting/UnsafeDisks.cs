using TimeMachine.Grains.Offline;
using TimeMachine.Silo.Configuration;

namespace TimeMachine.Silo.Hosting;

/// <summary>Finds disks on which acknowledged jobs would not last, without creating anything.</summary>
internal static partial class UnsafeDisks
{
    /// <summary>Returns a message if a directory that the node must sync is on a file system that cannot do that.
    /// </summary>
    /// <exception cref="IOException">A sync failed for another reason.</exception>
    public static string? FindUnsyncable(SiloSettings settings)
    {
        var data = Path.GetFullPath(settings.Node.DataDirectory);
        var log = Path.GetFullPath(settings.Node.LogDirectory);

        // A node syncs the parent of its log at each start, and that of its data at the first.
        string?[] synced =
            [data, log, Path.GetDirectoryName(log), NodeDirectory.IsUsed(data) ? null : Path.GetDirectoryName(data)];
        var found = synced.Select(NearestExisting).OfType<string>().Distinct()
            .FirstOrDefault(static directory => !DiskNames.TrySync(directory));
        return found is null
            ? null
            : $"The file system of '{found}' cannot sync a directory, so a power loss could delete acknowledged jobs. "
                + "No setting accepts that. Put the node's directories and their parents on a local disk. To keep the "
                + "jobs that are already stored, copy the directories there before the next start.";
    }

    private static string? NearestExisting(string? path) =>
        path is null || Directory.Exists(path) ? path : NearestExisting(Path.GetDirectoryName(path));
}
