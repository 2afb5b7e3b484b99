using TimeMachine.Api;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Silo.Configuration;

/// <summary>Checks the rules that involve more than one setting.</summary>
internal static partial class SettingsRules
{
    public static IEnumerable<string> ProblemsOf(SiloSettings settings) =>
    [
        .. RestProblems(settings),
        .. settings.Tls.FindProblems(),
        .. KeyProblems(settings.Api),
        .. DirectoryProblems(settings.Node),
        .. BackupProblems(settings.NodeOptions.Backup, settings.Node),
        .. HostProblems(settings),
    ];

    /// <summary>The rules of a silo, or those of a local node.</summary>
    private static partial IEnumerable<string> HostProblems(SiloSettings settings);

    private static IEnumerable<string> RestProblems(SiloSettings settings)
    {
        const string Key = ListenSettings.Section + ":" + nameof(ListenSettings.Address);
        var (value, address) = (settings.Listen.Address, OwnAddress.Parse(settings.Listen.Address));
        if (address is null && !OwnAddress.IsName(value))
        {
            return [$"{Key} '{value}' is refused. Allowed: an IP address, {OwnAddress.Names}."];
        }

        // Any address is safe: a node whose settings have no key makes one.
        return settings.Api.FindProblem(addresses: []) is { } problem ? [problem] : [];
    }

    private static IEnumerable<string> KeyProblems(ApiOptions api) =>
        from key in api.Keys.Index()
        where api.Keys.Take(key.Index).Any(other => other.Name == key.Item.Name)
        select $"{ApiOptions.Section}:{nameof(ApiOptions.Keys)}:{key.Index}:Name '{key.Item.Name}' is there twice.";

    // The log deletes and moves files in its directory, so nothing else may be stored there.
    private static IEnumerable<string> DirectoryProblems(NodeSettings node)
    {
        if (node.DataDirectory.Length == 0 || node.LogDirectory.Length == 0)
        {
            yield break;
        }

        var data = WithSlash(node.DataDirectory);
        var log = WithSlash(node.LogDirectory);
        if (data.StartsWith(log, StringComparison.Ordinal) || log.StartsWith(data, StringComparison.Ordinal))
        {
            yield return "TimeMachine:Node: DataDirectory and LogDirectory must not be the same or one in the other.";
        }
    }

    private static IEnumerable<string> BackupProblems(BackupSettings backup, NodeSettings node)
    {
        const string Key = BackupSettings.Section + ":" + nameof(BackupSettings.Directory);
        if (backup.Directory.Length == 0)
        {
            return [];
        }

        if (string.IsNullOrWhiteSpace(backup.Directory) || backup.Directory.Contains('\0', StringComparison.Ordinal))
        {
            return [$"{Key} is refused. Allowed: the path of a directory."];
        }

        string[] own = [node.DataDirectory, node.LogDirectory];
        return from directory in own
               where directory.Length > 0
               where WithSlash(backup.Directory).StartsWith(WithSlash(directory), StringComparison.Ordinal)
               select $"{Key} must not be inside the node's directory '{directory}', because the backups would be "
                   + "lost with it. Name a directory on another disk.";
    }

    private static string WithSlash(string path) =>
        Path.TrimEndingDirectorySeparator(Path.GetFullPath(path)) + Path.DirectorySeparatorChar;
}
