namespace TimeMachine.Cli.Deprecated;

/// <summary>The names that options had in earlier releases. They keep working, but the help leaves them out.</summary>
internal static class DeprecatedOptions
{
    private static readonly Dictionary<string, string> FormerNames = new()
    {
        ["--data"] = "--meta",
        ["--keep-succeeded"] = "--keep-delivered",
    };

    /// <summary>Returns null if the option has always had this name.</summary>
    public static string? FormerNameOf(string option) => FormerNames.GetValueOrDefault(option);

    /// <summary>Call it after parsing, because the help lists each alias.</summary>
    public static void RemoveFrom(Command command)
    {
        foreach (var option in command.Options)
        {
            if (FormerNameOf(option.Name) is { } former)
            {
                option.Aliases.Remove(former);
            }
        }
    }
}
