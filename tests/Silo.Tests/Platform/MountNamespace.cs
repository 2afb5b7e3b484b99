using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Platform;

/// <summary>Runs a program that may mount file systems. Its mounts end with it.</summary>
internal static class MountNamespace
{
    public static async Task RequireAsync()
    {
        Suite.Require(OperatingSystem.IsLinux(), "It needs Linux.");
        using var trial = Run("true");
        Suite.Require(await trial.StatusAsync() == 0, $"It needs a mount namespace: {trial.Output}");
    }

    public static ChildProcess Run(params string[] command) =>
        new("unshare", ["--map-root-user", "--mount", .. command], new Dictionary<string, string>());
}
