using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Options;

namespace TimeMachine.Clients.Tests.Start;

/// <summary>A test host of the sample application, whose settings file names the developer's cluster.</summary>
public sealed class InheritedUrlTests : IAsyncLifetime
{
    private readonly string _root = Directory.CreateTempSubdirectory("time-machine-settings-").FullName;
    private readonly WebApplicationFactory<Program> _shop = new();
    private readonly LogLines _log = new();
    private TimeMachineTestServer _developers = null!;

    public async ValueTask InitializeAsync()
    {
        _developers = await TimeMachineTestServer.StartAsync();
        await File.WriteAllTextAsync(
            Path.Combine(_root, "appsettings.Development.json"),
            $$$"""{"TimeMachine":{"Urls":["{{{_developers.Url}}}"]}}""");
    }

    public async ValueTask DisposeAsync()
    {
        await _shop.DisposeAsync();
        await _developers.DisposeAsync();
        Directory.Delete(_root, recursive: true);
    }

    [Fact]
    public async Task A_test_host_takes_no_jobs_of_the_developers_cluster_and_says_so()
    {
        var options = Start(_ => { });

        Assert.False(options.RunsJobs);
        Assert.Contains("inherited the developer's Urls", Assert.Single(_log), StringComparison.Ordinal);
        Assert.Empty(await _developers.Client.Routes().ListAsync().ToListAsync());
    }

    [Theory]
    [InlineData("TimeMachine:RunsJobs")]
    [InlineData("TimeMachine:Urls:0")]
    public void A_test_can_choose_that_cluster(string setting)
    {
        var value = setting.EndsWith('0') ? _developers.Url : "true";

        Assert.True(Start(host => host.UseSetting(setting, value)).RunsJobs);
    }

    [Fact]
    public async Task The_address_of_a_test_replaces_the_developers_list()
    {
        await using var own = await TimeMachineTestServer.StartAsync();

        var options = Start(host => host.UseSetting("TimeMachine:Urls", own.Url));

        Assert.Equal([own.Url], options.Urls);
        Assert.True(options.RunsJobs);
    }

    [Fact]
    public async Task The_test_server_replaces_the_developers_cluster_without_a_warning()
    {
        await using var own = await TimeMachineTestServer.StartAsync();

        Assert.True(Start(host => host.ConfigureTestServices(own.AddTo)).RunsJobs);
        Assert.Empty(_log);
    }

    private TimeMachineOptions Start(Action<IWebHostBuilder> configure) => _shop.WithWebHostBuilder(host =>
    {
        host.UseContentRoot(_root).ConfigureTestServices(services => _log.AddTo(services.AddTimeMachine(_ => { })));
        configure(host);
    }).Services.GetRequiredService<IOptions<TimeMachineOptions>>().Value;
}
