using TimeMachine.Grains.Offline;
using TimeMachine.Silo.Configuration;

namespace TimeMachine.Silo.Hosting;

/// <summary>The commands that the node's program had in earlier releases. Each is an alias of a command of tm.
/// </summary>
internal static class DeprecatedCommands
{
    public const string Usage = """
        Deprecated commands:
        inspect DIRECTORY       use 'tm node inspect'
        verify DIRECTORY        use 'tm node verify'
        encryption-key          use 'tm node encryption-key'
        new-key                 use 'tm key generate'
        """;

    /// <summary>Runs the command and returns its exit status, or null if the arguments name no command.</summary>
    public static async Task<int?> RunAsync(string[] args, TextWriter output, TextWriter errors)
    {
        switch (args)
        {
            case ["inspect", var directory]:
                await WarnAsync("tm node inspect");
                return LogCommands.Inspect(directory, output);
            case ["verify", var directory]:
                await WarnAsync("tm node verify");
                return LogCommands.Verify(directory, output);
            case ["encryption-key", .. var settings]:
                await WarnAsync("tm node encryption-key");
                return await RouteKeyCommand.RunAsync(settings, output, errors);
            case ["new-key"]:
                await WarnAsync("tm key generate");
                NewKey.Print(output);
                return SiloProcess.Stopped;
            default:
                return null;
        }

        // Scripts parse the standard output, so the warning goes to the other stream.
        Task WarnAsync(string successor) =>
            errors.WriteLineAsync($"The command '{args[0]}' is deprecated. Use '{successor}'.");
    }
}
