using System.Linq.Expressions;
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
        await WriteSettingsAsync("Development");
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
    [InlineData("nothing")]
    [InlineData("RunsJobs off")]
    [InlineData("RunsJobs on in the file")]
    [InlineData("a handler for the network")]
    [InlineData("Production")]
    [InlineData("Staging")]
    [InlineData("Docker")]
    public async Task A_test_host_changes_no_job_of_that_cluster(string more)
    {
        var real = _developers.Client.Jobs("orders");
        await _developers.Client.Routes().PutAsync("work", RouteSpec.ForWorkers);
        var job = new JobSpec { Id = "real", Route = "work", Meta = "1", Delay = TimeSpan.FromDays(1) };
        await real.CreateAsync(job);
        var environment = more is "Production" or "Staging" or "Docker" ? more : "Development";
        await WriteSettingsAsync(environment, more == "RunsJobs on in the file" ? ""","RunsJobs":true""" : "");
        using var handler = new SocketsHttpHandler();

        var jobs = StartHost(host => host.UseEnvironment(environment).ConfigureTestServices(services =>
            services.Configure<TimeMachineOptions>(options =>
            {
                options.Handler = more == "a handler for the network" ? handler : null;
                if (more == "RunsJobs off")
                {
                    options.RunsJobs = false;
                }
            }))).GetRequiredService<TimeMachineClient>().Jobs("orders");

        var refusal = await Assert.ThrowsAsync<TimeMachineException>(() => jobs.CancelAsync("real"));
        await Assert.ThrowsAsync<TimeMachineException>(() => jobs.CreateAsync(job with { Id = "test" }));
        Assert.Contains("set TimeMachine:Urls in the test", refusal.Message, StringComparison.Ordinal);
        Assert.Equal(JobState.Scheduled, (await real.GetAsync("real"))!.State);
        Assert.Null(await real.GetAsync("test"));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void An_address_in_code_is_used_only_if_the_code_is_the_tests(bool isOfTest)
    {
        File.Delete(Path.Combine(_root, "appsettings.Development.json"));
        Expression<Action<TimeMachineOptions>> code = options => options.Urls.Add(_developers.Url);

        // A compiled expression belongs to no test's assembly.
        var configure = isOfTest ? options => options.Urls.Add(_developers.Url) : code.Compile();
        var options = Start(host => host.ConfigureTestServices(services => services.AddTimeMachine(configure)));

        Assert.Equal(isOfTest, options.RunsJobs);
    }

    [Fact]
    public async Task The_address_of_a_test_replaces_one_in_the_programs_code()
    {
        await using var own = await TimeMachineTestServer.StartAsync();
        Expression<Action<TimeMachineOptions>> code = options => options.Urls.Add(_developers.Url);

        // The sample reads its section, so its addresses are removed as if it had only this code.
        var options = Start(host => host.UseSetting("TimeMachine:Urls", own.Url).ConfigureTestServices(services =>
            services.Configure<TimeMachineOptions>(options => options.Urls.Clear()).AddTimeMachine(code.Compile())));

        Assert.Equal([own.Url], options.Urls);
    }

    [Fact]
    public async Task A_settings_file_for_tests_is_the_tests_own()
    {
        await WriteSettingsAsync("Testing");

        Assert.True(Start(host => host.UseEnvironment("Testing")).RunsJobs);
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

    private Task WriteSettingsAsync(string environment, string more = "") => File.WriteAllTextAsync(
        Path.Combine(_root, $"appsettings.{environment}.json"),
        $$$"""{"TimeMachine":{"Urls":["{{{_developers.Url}}}"]{{{more}}}}}""");

    private TimeMachineOptions Start(Action<IWebHostBuilder> configure) =>
        StartHost(configure).GetRequiredService<IOptions<TimeMachineOptions>>().Value;

    private IServiceProvider StartHost(Action<IWebHostBuilder> configure) => _shop.WithWebHostBuilder(host =>
    {
        host.UseContentRoot(_root).ConfigureTestServices(services => _log.AddTo(services.AddTimeMachine(_ => { })));
        configure(host);
    }).Services;
}
