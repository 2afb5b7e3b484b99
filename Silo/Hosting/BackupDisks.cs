using TimeMachine.Local;

namespace TimeMachine.Silo.Hosting;

/// <summary>Lets <c>tm</c> judge a directory for backups as a node does.</summary>
public static class BackupDisks
{
    /// <summary>Returns a message if the backups would not last there, outside development; otherwise null.</summary>
    /// <param name="directory">The argument of the command.</param>
    /// <param name="variable">Reads an environment variable.</param>
    public static string? FindRisk(string directory, Func<string, string?> variable)
    {
        ArgumentNullException.ThrowIfNull(variable);
        return DiskRisk.IsDevelopment(variable)
            ? null
            : DiskRisk.RefuseBackups(directory, "--keep", "add --allow-unsafe-disk");
    }
}
