using System.Data.Common;
using System.Security.Cryptography;
using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;

namespace Aspire.Hosting.TimeMachine;

/// <summary>The settings of a local node. They are variables, so that <c>WithEnvironment</c> can replace each.
/// </summary>
internal static class NodeVariables
{
    public const string Loopback = "127.0.0.1";

    // The node inherits the developer's variables, which may belong to a real cluster. So some defaults are repeated.
    private static readonly Dictionary<string, string> Fixed = new()
    {
        ["TIMEMACHINE_CONFIG"] = "",
        ["TIMEMACHINE_SQL__PROVIDER"] = "sqlite",
        ["TIMEMACHINE_LISTEN__ADDRESS"] = Loopback,
        ["TIMEMACHINE_LISTEN__SILOADDRESS"] = Loopback,
        ["TIMEMACHINE_NODE__NAME"] = "node1",
        ["TIMEMACHINE_NODE__EXPECTEDNODES"] = "1",
        ["TIMEMACHINE_NODE__VNODES"] = "8",
        ["TIMEMACHINE_LOG__SEGMENTMIB"] = "16",
        ["TIMEMACHINE_LOG__SEGMENTSMAX"] = "192",
        ["TIMEMACHINE_LOG__RESERVEMIB"] = "32",
        ["TIMEMACHINE_WEBHOOKS__ALLOWLOOPBACK"] = "true",

        // Only the application's traces are continued. Health checks and idle workers would bury them in the dashboard.
        ["OTEL_TRACES_SAMPLER"] = "parentbased_always_off",
    };

    /// <summary>Adds the variables, and creates the directory that they name.</summary>
    public static void AddTo(EnvironmentCallbackContext context, TimeMachineResource node)
    {
        var directory = node.KeptDirectory
            ?? context.ExecutionContext.Services.GetRequiredService<TemporaryDirectory>().PathOf(node.Name);
        Directory.CreateDirectory(directory);
        var variables = context.EnvironmentVariables;
        foreach (var (name, value) in Fixed)
        {
            variables[name] = value;
        }

        var sql = new DbConnectionStringBuilder { ["Data Source"] = Path.Combine(directory, "cluster.db") };
        variables["TIMEMACHINE_SQL__CONNECTIONSTRING"] = sql.ConnectionString;
        variables["TIMEMACHINE_NODE__DATADIRECTORY"] = Path.Combine(directory, "node1", "data");
        variables["TIMEMACHINE_NODE__LOGDIRECTORY"] = Path.Combine(directory, "node1", "raft");
        variables["TIMEMACHINE_ENCRYPTION__KEYFILE"] = EnsureEncryptionKey(directory);
        variables["TIMEMACHINE_API__ADMINKEY"] = node.ApiKey;
    }

    // A directory keeps its key, because the credentials of its routes are encrypted with it.
    private static string EnsureEncryptionKey(string directory)
    {
        var path = Path.Combine(directory, "encryption.key");
        if (!File.Exists(path))
        {
            var partial = path + ".partial";
            File.WriteAllText(partial, "");
            if (!OperatingSystem.IsWindows())
            {
                File.SetUnixFileMode(partial, UnixFileMode.UserRead | UnixFileMode.UserWrite);
            }

            File.WriteAllText(partial, Convert.ToBase64String(RandomNumberGenerator.GetBytes(32)));
            File.Move(partial, path);
        }

        return path;
    }
}
