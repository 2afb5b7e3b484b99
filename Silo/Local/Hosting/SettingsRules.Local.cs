namespace TimeMachine.Silo.Configuration;

/// <content>A local node has no ports for peers and no SQL database, so it adds no rules.</content>
internal static partial class SettingsRules
{
    private static partial IEnumerable<string> HostProblems(SiloSettings settings) => [];
}
