namespace TimeMachine.Local;

/// <summary>Finds out on Linux whether a port on this process's loopback belongs to a local node. In another container,
/// the same number can belong to any program.</summary>
internal static class PortOwner
{
    private const string Processes = "/proc";

    /// <summary>Returns whether a process in this network was started with the port and the hash of the key. Only a
    /// user who can read the key knows that hash.</summary>
    public static bool IsNode(int port, string key)
    {
        string[] variables =
        [
            FormattableString.Invariant($"{NodeFolder.VariableOf(LocalSettings.RestPort)}={port}"),
            $"{NodeFolder.VariableOf(LocalSettings.KeyHash)}={LocalSettings.HashOf(key)}",
        ];
        return Directory.EnumerateDirectories(Processes)
            .Any(process => char.IsAsciiDigit(Path.GetFileName(process)[0]) && Matches(process, variables));
    }

    private static bool Matches(string process, string[] variables)
    {
        try
        {
            return !variables.Except(File.ReadAllText($"{process}/environ").Split('\0')).Any()
                && NetworkOf(process) is { } network
                && network == NetworkOf($"{Processes}/self");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The process has ended, or belongs to another user.
            return false;
        }
    }

    private static string? NetworkOf(string process) => new FileInfo($"{process}/ns/net").LinkTarget;
}
