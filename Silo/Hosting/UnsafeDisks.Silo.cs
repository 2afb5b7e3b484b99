using TimeMachine.Local;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Hosting;

/// <content>Checks the disks of a node without a parent process. Only a silo can run that way.</content>
internal static partial class UnsafeDisks
{
    /// <summary>Returns a message if the node has files on a network share or a temporary disk, and its settings do not
    /// allow that.</summary>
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

    private static string? FindRiskOfBackups(string directory) => directory.Length == 0
        ? null
        : DiskRisk.RefuseBackups(directory, "Backup:Directory", $"set TimeMachine:{DiskRisk.Setting} to true");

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
