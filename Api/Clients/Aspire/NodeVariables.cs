using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Local;

namespace Aspire.Hosting.TimeMachine;

/// <summary>The settings of a local node. They are variables, so that <c>WithEnvironment</c> can replace each.
/// </summary>
internal static class NodeVariables
{
    public const string Loopback = NodeFolder.Loopback;

    /// <summary>Adds the variables, and creates the directory that they name.</summary>
    public static void AddTo(EnvironmentCallbackContext context, TimeMachineResource node)
    {
        var directory = node.KeptDirectory
            ?? context.ExecutionContext.Services.GetRequiredService<TemporaryDirectory>().PathOf(node.Name);
        Directory.CreateDirectory(directory);
        NodeFolder.EnsureEncryptionKey(directory);

        var variables = context.EnvironmentVariables;
        foreach (var (name, value) in NodeFolder.SiloSettingsOf(directory))
        {
            variables[NodeFolder.VariableOf(name)] = value;
        }

        // The node inherits the developer's variables, which may name the settings of a real cluster.
        variables["TIMEMACHINE_CONFIG"] = "";
        variables["TIMEMACHINE_WEBHOOKS__ALLOWLOOPBACK"] = "true";
        variables["TIMEMACHINE_API__ADMINKEY"] = node.ApiKey;

        // This node runs only on a developer's machine or in a test, which may be a container.
        variables["TIMEMACHINE_NODE__ALLOWUNSAFEDISK"] = "true";

        // Only the application's traces are continued. Health checks and idle workers would bury them in the dashboard.
        variables["OTEL_TRACES_SAMPLER"] = "parentbased_always_off";
    }
}
