using System.Runtime.InteropServices;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>A machine that has only the next major version of .NET. It is this version under another name.</summary>
[Extended]
public sealed class NextRuntimeTests : IDisposable
{
    private static readonly string Next = $"{Environment.Version.Major + 1}.0.0";
    private readonly string _root = Directory.CreateTempSubdirectory("time-machine-runtime-").FullName;

    public NextRuntimeTests() => Suite.Require(OperatingSystem.IsLinux(), "The runtime is made of symbolic links.");

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData("TimeMachine.Silo.dll")]
    [InlineData("TimeMachine.LocalNode.dll")]
    [InlineData("TimeMachine.Cli.dll")]
    public async Task The_node_and_tm_start(string program)
    {
        var dotnet = Install();

        using var process = new ChildProcess(
            dotnet,
            [Path.Combine(AppContext.BaseDirectory, program), "--help"],
            new Dictionary<string, string> { ["DOTNET_ROLL_FORWARD"] = "" });

        Assert.True(await process.StatusAsync() == 0, process.Output);
    }

    private string Install()
    {
        var runtime = RuntimeEnvironment.GetRuntimeDirectory();
        var installation = Path.GetFullPath(Path.Combine(runtime, "../../.."));
        Directory.CreateSymbolicLink(Path.Combine(_root, "host"), Path.Combine(installation, "host"));
        LinkFramework("Microsoft.NETCore.App", runtime);
        LinkFramework(
            "Microsoft.AspNetCore.App",
            Path.GetDirectoryName(typeof(Microsoft.AspNetCore.Builder.WebApplication).Assembly.Location)!);

        // A link would look for the frameworks beside its target.
        var dotnet = Path.Combine(_root, "dotnet");
        File.Copy(Path.Combine(installation, "dotnet"), dotnet);
        return dotnet;
    }

    private void LinkFramework(string name, string source)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_root, "shared", name, Next)).FullName;
        foreach (var file in Directory.GetFiles(source))
        {
            var target = Path.Combine(folder, Path.GetFileName(file));
            if (file.EndsWith("AspNetCore.App.runtimeconfig.json", StringComparison.Ordinal))
            {
                var framework = $$"""{"name":"Microsoft.NETCore.App","version":"{{Next}}"}""";
                File.WriteAllText(target, $$$"""{"runtimeOptions":{"framework":{{{framework}}}}}""");
            }
            else
            {
                File.CreateSymbolicLink(target, file);
            }
        }
    }
}
