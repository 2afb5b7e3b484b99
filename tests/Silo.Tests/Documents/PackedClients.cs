using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Documents;

/// <summary>The packages of the .NET clients, which the tests of a class share. The first use packs them.</summary>
public sealed class PackedClients : IDisposable
{
    private static readonly string[] Names = ["Client", "AspNetCore", "Orleans", "Supervisor", "Local"];
    private readonly string _directory = Directory.CreateTempSubdirectory("time-machine-packages-").FullName;
    private Task<string>? _packing;

    /// <summary>Returns their directory.</summary>
    public Task<string> FindAsync() => _packing ??= PackAsync();

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    private static string ProjectOf(string client) =>
        $"""<Project Path="{Repository.Root}/Api/Clients/{client}/TimeMachine.{client}.csproj" />""";

    private async Task<string> PackAsync()
    {
        var solution = Path.Combine(_directory, "clients.slnx");
        await File.WriteAllTextAsync(solution, $"<Solution>{string.Concat(Names.Select(ProjectOf))}</Solution>");
        string[] pack =
        [
            "pack", solution, "-c", Programs.Configuration, "--no-build", "--disable-build-servers", "-m:1",
            "-o", _directory,

            // Compiling the framework's generics for the local node would take minutes.
            "-p:PublishReadyToRunCrossgen2ExtraArgs=",

            // MSBuild would look for the debug build of each project that the solution does not list.
            "-p:ShouldUnsetParentConfigurationAndPlatform=false",
        ];
        using var packing = new ChildProcess("dotnet", pack, new Dictionary<string, string>());
        Assert.True(await packing.StatusAsync() == 0, packing.Output);
        return _directory;
    }
}
