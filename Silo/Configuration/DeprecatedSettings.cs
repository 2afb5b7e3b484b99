namespace TimeMachine.Silo.Configuration;

/// <summary>The names of settings that earlier releases had. docs/deprecated.md lists them.</summary>
internal static partial class DeprecatedSettings
{
    /// <summary>Maps each old name, with its section, to its successor in the same section. Null stands for a setting
    /// that has no effect.</summary>
    public static IReadOnlyDictionary<string, string?> Successors { get; } =
        new Dictionary<string, string?>(StringComparer.OrdinalIgnoreCase)
        {
            ["Checkpoints:FreshMib"] = "MemoryMib",
            ["JobStore:FilterBitsPerId"] = "FilterBitsPerKey",
            ["JobStore:InstallMib"] = "SnapshotMib",
            ["JobStore:PartRowsMin"] = null,
            ["JobStore:PartRowsMax"] = null,
        };

    public static void LogWarnings(SiloSettings settings, ILogger logger)
    {
        foreach (var warning in settings.Warnings)
        {
            LogWarning(logger, warning);
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "{Warning}")]
    private static partial void LogWarning(ILogger logger, string warning);
}
