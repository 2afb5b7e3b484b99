using TimeMachine.Grains.Offline;
using TimeMachine.Local;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Hosting;

/// <summary>Finds disks on which acknowledged jobs would not last, without creating anything.</summary>
internal static class UnsafeDisks
{
    /// <summary>Returns a message if the node has files on a network share or a temporary disk, and must not.</summary>
    public static string? FindRisk(SiloSettings settings)
    {
        if (settings.Node.AllowUnsafeDisk || DiskRisk.IsDevelopment(Environment.GetEnvironmentVariable))
        {
            return null;
        }

        var found = (
            from place in PlacesOf(settings)
            let risk = DiskRisk.Find(place.Path)
            where risk is not null
            group $"'{Path.GetFullPath(place.Path)}' ({place.Setting})" by risk into places
            select $"The node's files in {string.Join(" and ", places)} are {places.Key.Place}. {places.Key.Danger} ")
            .ToList();
        var ofJobs = found.Count == 0
            ? null
            : string.Concat(found) + "Put them on a persistent local disk or volume. To keep the jobs that are already "
                + "stored, copy these files there before the next start. If the jobs need not last, set "
                + $"TimeMachine:{DiskRisk.Setting} to true, or DOTNET_ENVIRONMENT to Development.";
        return DiskRisk.Join(ofJobs, FindRiskOfBackups(settings.NodeOptions.Backup.Directory));
    }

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

    private static string? FindRiskOfBackups(string directory) => directory.Length == 0
        ? null
        : DiskRisk.RefuseBackups(directory, "Backup:Directory", $"set TimeMachine:{DiskRisk.Setting} to true");

    private static string? NearestExisting(string? path) =>
        path is null || Directory.Exists(path) ? path : NearestExisting(Path.GetDirectoryName(path));

    /// <summary>An SQLite file counts too, because it may have the only key for the credentials of routes.</summary>
    private static IEnumerable<(string Setting, string Path)> PlacesOf(SiloSettings settings)
    {
        yield return ("Node:DataDirectory", settings.Node.DataDirectory);
        yield return ("Node:LogDirectory", settings.Node.LogDirectory);
        if (SqlDatabase.FileOf(settings.Sql) is { } file)
        {
            yield return ("Sql:ConnectionString", file);
        }
    }
}
