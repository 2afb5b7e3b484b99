namespace TimeMachine.Silo.Configuration;

/// <summary>Logs the settings that are probably not meant.</summary>
internal static partial class SettingsLog
{
    public static void WriteWarnings(SiloSettings settings, ILogger logger)
    {
        foreach (var warning in settings.Warnings)
        {
            LogWarning(logger, warning);
        }
    }

    [LoggerMessage(1, LogLevel.Warning, "{Warning}")]
    private static partial void LogWarning(ILogger logger, string warning);
}
