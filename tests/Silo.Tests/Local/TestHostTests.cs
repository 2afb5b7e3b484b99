extern alias shop;

using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using TimeMachine.Client;
using TimeMachine.Silo.Tests.Hosting;
using Factory = Microsoft.AspNetCore.Mvc.Testing.WebApplicationFactory<shop::Shop.BillingCalendar>;

namespace TimeMachine.Silo.Tests.Local;

/// <summary>Test hosts of an application that has a local node in <c>data/jobs</c> of its project.</summary>
[Extended]
public sealed class TestHostTests : IAsyncDisposable
{
    private readonly string _root = Directory.CreateTempSubdirectory("time-machine-project-").FullName;
    private readonly Factory _shop = new();

    public TestHostTests()
    {
        Directory.CreateDirectory(Project);
        File.WriteAllText(Path.Combine(Project, "Shop.csproj"), "");
    }

    private string Project => Path.Combine(_root, "Shop");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask DisposeAsync()
    {
        await _shop.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task Parallel_hosts_get_their_own_temporary_nodes_whatever_the_developer_has_set()
    {
        await using var developers = await Testing.TimeMachineTestServer.StartAsync();
        AwaitedLines firstLog = new(), secondLog = new();
        var first = Create(firstLog);
        await JobsOf(first).ScheduleAsync(new Greeting("Ada"), TimeSpan.FromDays(1), "a", Token);
        var settings = $$$"""{"TimeMachine":{"Urls":"{{{developers.Url}}}","ApiKey":"key"}}""";
        await File.WriteAllTextAsync(Path.Combine(Project, "appsettings.json"), settings, Token);
        var second = Create(secondLog, static host => host.UseUrls("http://127.0.0.1:0"));
        second.UseKestrel();

        var found = await JobsOf(second).GetAsync<Greeting>("a", Token);
        string[] directories = [DirectoryOf(firstLog), DirectoryOf(secondLog)];
        Assert.All(directories, static directory => Assert.True(Directory.Exists(directory)));
        await first.DisposeAsync();
        await second.DisposeAsync();

        Assert.Null(found);
        Assert.All(directories, static directory => Assert.False(Path.Exists(directory)));
        Assert.False(Path.Exists(Path.Combine(Project, "data")));
        Assert.Empty(await developers.Client.Routes().ListAsync(Token).ToListAsync(Token));
    }

    /// <summary>A node refuses a directory with other files, and names it. So no process is needed.</summary>
    [Theory]
    [InlineData("setting")]
    [InlineData("argument")]
    [InlineData("content root")]
    [InlineData("folder from a setting")]
    public void A_test_gets_the_directory_that_it_chooses(string way)
    {
        var parent = Path.Combine(way == "folder from a setting" ? Project : _root, "chosen");
        var chosen = Directory.CreateDirectory(Path.Combine(parent, "data", "jobs")).FullName;
        File.WriteAllText(Path.Combine(chosen, "other"), "");
        var log = new AwaitedLines();
        var factory = way switch
        {
            "setting" => Create(log, host => host.UseSetting("TimeMachine:LocalNode:Directory", chosen)),
            "argument" => Create(log, directory: chosen),
            "content root" => Create(log, host => host.UseContentRoot(parent)),
            _ => Create(log, host => host.UseSetting("Folder", parent), chosen),
        };

        Assert.ThrowsAny<InvalidOperationException>(() => factory.Services);

        Assert.Contains($"'{chosen}' is not running", log.All);
    }

    private static IJobScheduler JobsOf(Factory factory) => factory.Services.GetRequiredService<IJobScheduler>();

    private static string DirectoryOf(AwaitedLines log) =>
        log.All.Split("uses the temporary directory ")[1].Split(". To choose")[0];

    private Factory Create(
        AwaitedLines log, Action<IWebHostBuilder>? configure = null, string directory = "data/jobs") =>
        _shop.WithWebHostBuilder(host =>
        {
            host.UseContentRoot(Project).UseSetting("TimeMachine:RetryFor", "00:05:00");
            host.ConfigureLogging(logging =>
                logging.ClearProviders().AddProvider(log).SetMinimumLevel(LogLevel.Information));
            host.ConfigureTestServices(services =>
                services.AddTimeMachine(_ => { }).UseLocalNode(directory).AddJobType((Greeting job) => { }));
            configure?.Invoke(host);
        });
}
