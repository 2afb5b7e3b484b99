using TimeMachine.Chaos.Tests;
using TimeMachine.Silo.Tests.Cli;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Documents;

/// <summary>The guide's first program, and the first job with REST, do what their pages say.</summary>
[Extended]
public sealed class FirstJobTests(TutorialNode node) : IClassFixture<TutorialNode>, IDisposable
{
    private const string KeyHeader = "-H \"Authorization: Bearer $TIME_MACHINE_KEY\" ";

    private static readonly string[] Pages = ["guide/first-job.md", "guide/several-instances.md", "how-to/README.md"];
    private readonly TmShell _tm = new(node.Url);
    private readonly string _url = $"http://127.0.0.1:{FreePorts.First()}";

    public void Dispose() => _tm.Dispose();

    [Fact]
    public async Task The_application_runs_its_jobs_on_a_local_node_and_then_on_a_cluster()
    {
        Programs.Require("curl");
        await BuildAsync();

        await UseLocalNodeAsync();
        await UseClusterAsync();
    }

    [Fact]
    public async Task A_command_gets_the_job_that_curl_has_created()
    {
        Programs.Require("curl");
        Programs.Require("setsid");

        await FollowAsync($"curl {KeyHeader}-X PUT localhost:8001/route/");
        await FollowAsync($"curl {KeyHeader}localhost:8001/job/");
        using var worker = _tm.Start(LineOf("deploy/tm work ")["deploy/tm ".Length..]);

        await worker.WaitForOutputAsync(LineOf("{\"name\":"));
    }

    /// <summary>Returns the first line of the pages that has this start.</summary>
    private static string LineOf(string start) => Pages
        .SelectMany(page => File.ReadLines(Path.Combine(Repository.Root, "docs", page)))
        .First(line => line.StartsWith(start, StringComparison.Ordinal));

    private static async Task StopAsync(ChildProcess application)
    {
        await application.TerminateAsync();
        Assert.True(await application.StatusAsync() == 0, application.Output);
    }

    private async Task UseLocalNodeAsync()
    {
        using var application = Start("");
        await application.WaitForOutputAsync("Its console is at");
        await application.WaitForOutputAsync("Application started");

        Assert.Equal("Created", await FollowAsync("curl -X PUT 'localhost:5000/carts/42"));
        await application.WaitForOutputAsync(LineOf("reminder for cart 42"));

        Assert.Equal("Created", await FollowAsync("curl -X PUT 'localhost:5000/carts/43"));
        Assert.Equal("Replaced", await FollowAsync("curl -X PUT 'localhost:5000/carts/43"));
        Assert.Equal("Won", await FollowAsync("curl -X POST localhost:5000/carts/43/pay"));

        await FollowAsync("touch ");
        await FollowAsync("curl -X PUT 'localhost:5000/carts/44");
        await WaitForStoredErrorAsync("cart-44", "The mail service is down");
        await FollowAsync("rm ");
        await application.WaitForOutputAsync(LineOf("reminder for cart 44"));
        await StopAsync(application);
    }

    private async Task UseClusterAsync()
    {
        using var application = Start($"TimeMachine__Urls={node.Url}");
        await application.WaitForOutputAsync("Application started");

        await FollowAsync("curl -X PUT 'localhost:5000/carts/45");

        await application.WaitForOutputAsync(LineOf("reminder for cart 45"));
        await _tm.OutputAsync("job get default reminder cart-45");
        await StopAsync(application);
    }

    /// <summary>Reads the job as the console does.</summary>
    private async Task WaitForStoredErrorAsync(string id, string error)
    {
        var read = $"curl -s -H @data/jobs/key \"$(< data/jobs/address)/job/default/reminder/{id}\"";
        for (var poll = new Poll(); ;)
        {
            var job = await RunAsync(read);
            if (job.Contains(error, StringComparison.Ordinal))
            {
                return;
            }

            await poll.PauseAsync(job);
        }
    }

    /// <summary>Uses the built files, because packing the node takes minutes. first-job.sh tests the package.</summary>
    private Task<string> BuildAsync() => RunAsync($"""
        cp '{Repository.Root}/docs/samples/clients/Carts.cs' Program.cs
        echo '<Project Sdk="Microsoft.NET.Sdk.Web">
          <PropertyGroup>
            <TargetFramework>net11.0</TargetFramework>
            <ImplicitUsings>enable</ImplicitUsings>
          </PropertyGroup>
          <ItemGroup>
            <Reference Include="{Programs.Built("TimeMachine.Client")}" />
            <Reference Include="{Programs.Built("TimeMachine.Local")}" />
            <Reference Include="{AppContext.BaseDirectory}System.IO.Hashing.dll" />
          </ItemGroup>
        </Project>' > Carts.csproj
        dotnet build -o out --disable-build-servers -p:RunAnalyzers=false -p:NuGetAudit=false
        mkdir out/time-machine-node
        ln -s '{AppContext.BaseDirectory}' out/time-machine-node/portable
        """);

    /// <summary>Runs a command of the pages with the addresses of this test, whose cluster needs no key.</summary>
    private Task<string> FollowAsync(string start) => RunAsync(LineOf(start)
        .Replace(KeyHeader, "", StringComparison.Ordinal)
        .Replace("curl ", "curl --silent --show-error --fail-with-body ", StringComparison.Ordinal)
        .Replace("localhost:5000", _url, StringComparison.Ordinal)
        .Replace("localhost:8001", node.Url.Authority, StringComparison.Ordinal));

    private async Task<string> RunAsync(string script)
    {
        using var shell = Shell(script);
        Assert.True(await shell.StatusAsync() == 0, shell.Output);
        return shell.Output.Trim();
    }

    private ChildProcess Start(string variables) => Shell(
        $"exec env {variables} dotnet out/Carts.dll --urls {_url} --TimeMachine:RetryFor=00:05:00"
        + " --TimeMachine:LocalNode:Node:AllowUnsafeDisk=true");

    // A developer's variables may name a real cluster.
    private ChildProcess Shell(string script) => new(
        "bash",
        ["-ec", "unset \"${!TimeMachine__@}\"\nmkdir -p \"$PROJECT\"\ncd \"$PROJECT\"\n" + script],
        new Dictionary<string, string>
        {
            ["PROJECT"] = Path.Combine(_tm.Directory, "shop"),
            ["no_proxy"] = "127.0.0.1",
        });
}
