using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Mvc.Testing;
using Microsoft.AspNetCore.TestHost;
using Microsoft.Extensions.Hosting;

namespace TimeMachine.Clients.Tests.Start;

/// <summary>A test host gets a temporary store, so an application must never be taken for one.</summary>
public sealed class HostPurposeTests
{
    [Fact]
    public async Task An_application_that_has_only_loaded_the_factorys_assembly_is_no_test_host()
    {
        await using var unused = new WebApplicationFactory<Program>();
        var builder = WebApplication.CreateEmptyBuilder(new() { ApplicationName = "TimeMachine.Shop" });
        builder.WebHost.UseKestrelCore();
        builder.Services.AddTimeMachine();
        await using var app = builder.Build();

        Assert.False(app.Services.GetRequiredService<HostPurpose>().IsTest);
    }

    [Fact]
    public async Task A_factory_with_Kestrel_is_a_test_host()
    {
        await using var cluster = await TimeMachineTestServer.StartAsync();
        await using var shop = new WebApplicationFactory<Program>();
        await using var factory = shop.WithWebHostBuilder(
            host => host.UseUrls("http://127.0.0.1:0").ConfigureTestServices(cluster.AddTo));
        factory.UseKestrel();

        Assert.True(factory.Services.GetRequiredService<HostPurpose>().IsTest);
    }

    [Fact]
    public async Task A_factory_with_Kestrel_is_a_test_host_if_it_gets_a_builder_instead_of_an_entry_point()
    {
        await using var factory = new BuilderFactory();
        factory.UseKestrel();

        Assert.True(factory.Services.GetRequiredService<HostPurpose>().IsTest);
    }

    /// <summary>After an <c>await</c>, a program goes on without a frame of the factory on its stack.</summary>
    [Fact]
    public async Task A_factory_is_recognized_on_another_thread_of_its_program()
    {
        await using var cluster = await TimeMachineTestServer.StartAsync();
        await using var shop = new WebApplicationFactory<Program>();
        var later = new ServiceCollection();
        await using var factory = shop.WithWebHostBuilder(host => host.ConfigureTestServices(services =>
        {
            cluster.AddTo(services);
            var thread = new Thread(() => later.AddTimeMachine());
            thread.Start();
            thread.Join();
        }));

        factory.StartServer();

        await using var provider = later.BuildServiceProvider();
        Assert.True(provider.GetRequiredService<HostPurpose>().IsOfFactory);
    }

    private sealed class BuilderFactory : WebApplicationFactory<Program>
    {
        protected override IHostBuilder CreateHostBuilder() => new HostBuilder()
            .ConfigureWebHost(host => host.UseUrls("http://127.0.0.1:0").Configure(_ => { }))
            .ConfigureServices(services => services.AddTimeMachine(options =>
            {
                options.Urls.Add("http://unused.invalid");
                options.RunsJobs = false;
            }));
    }
}
