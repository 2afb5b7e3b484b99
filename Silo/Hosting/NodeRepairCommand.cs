using TimeMachine.Grains.Offline;
using TimeMachine.Silo.Configuration;

namespace TimeMachine.Silo.Hosting;

/// <summary>Reads a node's settings as the node does, and repairs its directories.</summary>
/// <remarks>Both methods return the exit status, and throw as <see cref="OfflineRepair.Run"/> does.</remarks>
public sealed class NodeRepairCommand(IReadOnlyList<string> lastCopies, TextWriter output)
{
    /// <summary>Repairs the node that the arguments and the environment select.</summary>
    public int Run(IReadOnlyList<string> args) => Run(() => SettingsReader.Read(args));

    /// <summary>Repairs a local node, whose settings are named like <c>Node:Name</c>.</summary>
    public int RunLocal(IReadOnlyDictionary<string, string> settings)
    {
        var variables = settings.ToDictionary(
            static setting => SettingsReader.VariablePrefix + setting.Key.Replace(":", "__", StringComparison.Ordinal),
            static setting => setting.Value);
        return Run(() => SettingsReader.Read([], variables));
    }

    private int Run(Func<SiloSettings> readSettings)
    {
        try
        {
            var settings = readSettings();
            PrivateFiles.Begin();
            return OfflineRepair.Run(settings.NodeOptions, lastCopies, output);
        }
        catch (BadSettingsException error)
        {
            throw new InvalidDataException(error.Message, error);
        }
    }
}
