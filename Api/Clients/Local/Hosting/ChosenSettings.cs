using Microsoft.Extensions.Configuration;

namespace TimeMachine.Local;

/// <summary>Reads the settings that an application chooses for its node.</summary>
internal static class ChosenSettings
{
    public const string BackupDirectory = BackupPrefix + "Directory";

    private const string Section = LocalNodeService.Section;
    private const string BackupPrefix = "Backup:";

    /// <param name="configuration">The application's configuration.</param>
    /// <param name="choice">The node's directory.</param>
    /// <param name="isTemporary">Whether the node belongs to a test, and so must not add to the developer's backups.
    /// </param>
    /// <exception cref="InvalidOperationException">A setting is fixed or in no section, or puts the backups beside the
    /// jobs.</exception>
    public static Dictionary<string, string> Read(
        IConfiguration? configuration, DirectoryChoice choice, bool isTemporary)
    {
        var given = configuration?.GetSection(Section).AsEnumerable(makePathsRelative: true) ?? [];
        var settings = given.Where(static setting => setting.Value is not null)
            .Where(static setting => !setting.Key.Equals(DirectoryChoice.Setting, StringComparison.OrdinalIgnoreCase))
            .Where(setting => !isTemporary || !setting.Key.StartsWith(BackupPrefix, StringComparison.OrdinalIgnoreCase))
            .ToDictionary(static one => one.Key, static one => one.Value!, StringComparer.OrdinalIgnoreCase);
        if (settings.Keys.FirstOrDefault(LocalSettings.IsFixed) is { } name)
        {
            throw new InvalidOperationException(
                $"{Section}:{name} cannot be set. A local node listens only on loopback, requires its own key, and "
                + "keeps all data in its directory. For anything else, install a cluster.");
        }

        if (settings.FirstOrDefault(static one => one.Value.Length > 0 && !one.Key.Contains(':')).Key is { } unknown)
        {
            throw new InvalidOperationException(
                $"{Section}:{unknown} is not known. Apart from {DirectoryChoice.Setting}, each setting of the node is "
                + $"in a section, as in {Section}:{BackupDirectory}.");
        }

        if (settings.TryGetValue(BackupDirectory, out var backups) && !string.IsNullOrWhiteSpace(backups))
        {
            settings[BackupDirectory] = ResolveBackups(backups, choice);
        }

        return settings;
    }

    private static string ResolveBackups(string given, DirectoryChoice choice)
    {
        var path = choice.Resolve(given);
        var relative = Path.GetRelativePath(choice.FullPath, path);
        return Path.IsPathRooted(relative) || relative.Split(Path.DirectorySeparatorChar)[0] == ".."
            ? path
            : throw new InvalidOperationException(
                $"{Section}:{BackupDirectory} must not be inside the node's directory '{choice.FullPath}', because the "
                + "backups would be lost with it. Name a directory on another disk.");
    }
}
