using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using TimeMachine.Client;
using TimeMachine.Silo.Tests.Cli;
using TimeMachine.Silo.Tests.Documents;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>Real nodes whose files have the wrong content, owner, mode or place.</summary>
[SupportedOSPlatform("linux")]
[Extended]
public sealed class LocalFileTests : IDisposable
{
    private readonly TmShell _tm = new();

    public LocalFileTests()
    {
        Suite.Require(OperatingSystem.IsLinux(), "The tests change owners and modes.");
        Data = UnpackedDirectory.Create(UnpackedDirectory.OfVersion040, _tm.Directory);
    }

    private string Data { get; }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => _tm.Dispose();

    [Fact]
    public async Task A_running_node_gets_back_the_files_by_which_others_find_it()
    {
        await using var application = new LocalApplication(Data);
        await application.StartAsync();

        string[] damages = ["printf '\\0' > key", "rm lock", "echo http://127.0.0.1:9 > address"];
        foreach (var (index, damage) in damages.Index())
        {
            await RunAsync("bash", "-c", $"cd \"$0\" && {damage}", Data);

            for (var poll = new Poll(); application.Log.All.Split("The local node runs in").Length < index + 3;)
            {
                await poll.PauseAsync(application.Log.All);
            }

            Assert.Contains("Ada", await _tm.OutputAsync($"job get default greeting ada --local '{Data}'"));
        }
    }

    [Fact]
    public async Task Another_encryption_key_is_reported_with_its_routes_and_other_jobs_run()
    {
        var data = Path.Combine(_tm.Directory, "new");
        await using (var before = new LocalApplication(data, "LocalNode:Webhooks:AllowLoopback=true"))
        {
            const string Hook = """{"webhook_url":"http://127.0.0.1","headers":[{"name":"X-Token","value":"a"}]}""";
            await before.Client.SendAsync(new RestRequest(HttpMethod.Put, "/route/default/hook", Hook), Token);
        }

        var key = Convert.FromBase64String(await File.ReadAllTextAsync($"{data}/encryption.key", Token));
        key[0] ^= 1;
        await File.WriteAllTextAsync($"{data}/encryption.key", Convert.ToBase64String(key), Token);
        File.Delete($"{data}/cluster.plan");
        await using var application = new LocalApplication(data);

        await application.StartAsync();
        await application.Jobs.ScheduleAsync(new Greeting("Ada"), after: TimeSpan.Zero, cancellationToken: Token);

        await application.WaitForGreetingAsync("Ada");
        await application.Log.SeenAsync("The first such routes: ");
        Assert.Contains("The first such routes: default/hook", application.Log.All);
    }

    [Fact]
    public async Task Tm_of_root_leaves_all_files_to_the_applications_user()
    {
        string[] asRoot = Environment.IsPrivilegedProcess ? ["env"] : ["sudo", "-n"];
        using var trial = new ChildProcess("env", [.. asRoot, "true"], new Dictionary<string, string>());
        Suite.Require(await trial.StatusAsync() == 0, "It needs root, or sudo without a password.");
        var dotnet = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../../dotnet"));

        // The directory is a volume that belongs to root, and that everybody may write to.
        const string Script = """
            set -e
            trap "chown -R $(stat -c %u "$0") '$0'" EXIT
            chown -R 12345:12346 "$0" && chown 0:0 "$0" && chmod 777 "$0" && rm "$0/lock"
            "$1" "$2" job get default greeting ada --local "$0" --retry-for 5m
            echo "mode $(stat -c %a "$0"), others: [$(find "$0" -mindepth 1 ! -uid 12345 -o -mindepth 1 ! -gid 12346)]"
            """;
        var output = await RunAsync([.. asRoot, "bash", "-c", Script, Data, dotnet, Programs.Built("TimeMachine.Cli")]);

        Assert.Contains("Ada", output);
        Assert.Contains("mode 777, others: []", output);
    }

    [Fact]
    public async Task A_self_contained_node_starts_although_its_file_has_lost_its_mode()
    {
        const string Script = """
            set -e
            mkdir -p "$0/time-machine-node" && cd "$0"
            cp -rs "$1/." . && cp -rs "$1" time-machine-node/portable && ln -s "$2" time-machine-node/runtime
            cp --remove-destination "$1/TimeMachine.Cli.dll" .
            cp --remove-destination "$1/TimeMachine.LocalNode" time-machine-node/portable
            chmod 644 time-machine-node/portable/TimeMachine.LocalNode
            dotnet TimeMachine.Cli.dll job get default greeting ada --local "$3" --retry-for 5m
            """;
        var programs = Path.GetDirectoryName(Programs.Built("TimeMachine.Cli"))!;
        var runtime = Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "../../.."));

        var output = await RunAsync("bash", "-c", Script, $"{_tm.Directory}/deployed", programs, runtime, Data);

        Assert.Contains("Ada", output);
    }

    [Theory]
    [InlineData("755", "status 77")]
    [InlineData("644", "Ada")]
    public async Task The_native_node_is_started_only_if_it_may_be_executed(string mode, string expected)
    {
        const string Script = """
            set -e
            mkdir "$0" && cd "$0"
            cp -rs "$1/." . && cp --remove-destination "$1/TimeMachine.Cli.dll" .
            rm -rf native && mkdir native
            printf '#!/bin/sh\nexit 77\n' > native/TimeMachine.LocalNode && chmod "$3" native/TimeMachine.LocalNode
            dotnet TimeMachine.Cli.dll job get default greeting ada --local "$2" --retry-for 5m 2>&1 || true
            """;
        var programs = Path.GetDirectoryName(Programs.Built("TimeMachine.Cli"))!;

        var output = await RunAsync("bash", "-c", Script, $"{_tm.Directory}/deployed", programs, Data, mode);

        Assert.Contains(expected, output);
    }

    [Fact]
    public async Task A_new_store_is_logged_once()
    {
        await using var application = new LocalApplication(Path.Combine(_tm.Directory, "new"));
        await application.StartAsync();
        application.KillNode();
        await application.Log.SeenAsync("has ended with status");
        await application.WaitForHealthAsync(HealthStatus.Healthy);

        Assert.Equal(2, application.Log.All.Split("creates a new, empty store").Length);
    }

    private static async Task<string> RunAsync(params string[] command)
    {
        using var process = new ChildProcess(command[0], command[1..], new Dictionary<string, string>());
        Assert.True(await process.StatusAsync() == 0, process.Output);
        return process.Output;
    }
}
