using Microsoft.Extensions.Diagnostics.HealthChecks;
using TimeMachine.Client;
using TimeMachine.Grains.Offline;
using TimeMachine.Silo.Tests.Cli;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>A local node has no silo and no SQL database.</summary>
[Extended]
public sealed class OnlyMemberTests : IDisposable
{
    private readonly TmShell _tm = new();

    public OnlyMemberTests() => Suite.Require(OperatingSystem.IsLinux(), "The tests copy and change open files.");

    private string Data => Path.Combine(_tm.Directory, "jobs");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _tm.Dispose();

    [Fact]
    public async Task A_copy_of_a_running_directory_starts_beside_the_original()
    {
        await using var original = await StartWithJobAsync();
        var copy = Path.Combine(_tm.Directory, "copy");
        for (var poll = new Poll(); await CopyAsync(copy) != 0;)
        {
            await poll.PauseAsync("Files keep disappearing during the copy.");
        }

        await using var staging = new LocalApplication(copy);
        await staging.StartAsync();
        await staging.Jobs.RunAsync<Greeting>("ada", Token);

        await staging.WaitForGreetingAsync("Ada");
        Assert.DoesNotContain("Error: ", staging.Log.All + original.Log.All);
        Assert.Contains("scheduled", await _tm.OutputAsync($"job get default greeting ada --local '{Data}'"));
    }

    [Fact]
    public async Task A_new_node_loads_no_SQLite_and_serves_the_operations_of_a_cluster()
    {
        await using var application = new LocalApplication(Data);
        await application.StartAsync();
        await application.WaitForHealthAsync(HealthStatus.Healthy);

        Assert.Contains("\"leader\":\"node1\"", await SendAsync(application, HttpMethod.Get, "/cluster"));
        Assert.Contains("unavoidable", await SendAsync(application, HttpMethod.Get, "/cluster/nodes/node1/may-stop"));
        Assert.Contains("openapi", await SendAsync(application, HttpMethod.Get, "/swagger/v1/swagger.json"));
        await SendAsync(application, HttpMethod.Post, "/cluster/recover", "{}");
        await SendAsync(application, HttpMethod.Post, "/key", """{"name":"shop","scopes":["read:shop"]}""");
        await _tm.OutputAsync($"backup create jobs.backup --local '{Data}'");

        Assert.NotEqual(0, PlanRecord.Read(Data)!.Plan!.BackedUpAtMs);
        var node = Assert.Single(LocalApplication.NodesOf(Data));
        Assert.DoesNotContain("e_sqlite3", await File.ReadAllTextAsync($"/proc/{node}/maps", Token));
        Assert.Empty(Directory.GetFiles(Data, "cluster.db*"));
        Assert.DoesNotContain("Error: ", application.Log.All);
    }

    private static async Task<string> SendAsync(
        LocalApplication application, HttpMethod method, string path, string? body = null) =>
        (await application.Client.SendAsync(new RestRequest(method, path, body), Token)).Body;

    private async Task<int> CopyAsync(string target)
    {
        using var copy = new ChildProcess(
            "bash", ["-c", "rm -rf \"$1\" && cp -a \"$0\" \"$1\"", Data, target], new Dictionary<string, string>());
        return await copy.StatusAsync();
    }

    private async Task<LocalApplication> StartWithJobAsync()
    {
        var application = new LocalApplication(UnpackedDirectory.Create(UnpackedDirectory.OfVersion040, _tm.Directory));
        await application.StartAsync();
        return application;
    }
}
