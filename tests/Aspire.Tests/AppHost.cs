using System.Runtime.InteropServices;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using TimeMachine.Client;

namespace TimeMachine.Aspire.Tests;

/// <summary>A real app host with a node, and an application that refers to it but is never started.</summary>
internal sealed class AppHost : IAsyncDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);
    private readonly IDistributedApplicationTestingBuilder _builder;
    private readonly ServiceCollection _shopServices = [];
    private DistributedApplication? _application;
    private ServiceProvider? _shopProvider;

    // Aspire then finds dotnet, and no Docker.
    static AppHost() => Environment.SetEnvironmentVariable(
        "PATH", Path.GetFullPath(Path.Combine(RuntimeEnvironment.GetRuntimeDirectory(), "..", "..", "..")));

    /// <param name="store">The directory that stands for the app host's <c>obj</c> folder.</param>
    public AppHost(string store, params string[] args)
    {
        _builder = DistributedApplicationTestingBuilder.Create(["--ASPIRE_VERSION_CHECK_DISABLED=true", .. args]);
        _builder.Configuration["Aspire:Store:Path"] = store;
        _builder.Services.AddLogging(logging => logging.SetMinimumLevel(LogLevel.Warning));

        // Without a dashboard, there is no collector.
        Node = _builder.AddTimeMachine("jobs").WithEnvironment("OTEL_SDK_DISABLED", "true");
        _builder.AddExecutable("shop", "dotnet", ".", "--version").WithReference(Node).WaitFor(Node);
    }

    public IDistributedApplicationBuilder Builder => _builder;

    public IResourceBuilder<TimeMachineResource> Node { get; }

    /// <summary>The state of the node when it became healthy.</summary>
    public CustomResourceSnapshot Snapshot { get; private set; } = null!;

    /// <summary>Starts the node, and returns a client with the settings that the application's process got.</summary>
    public async Task<TimeMachineClient> StartAsync()
    {
        using var patience = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        patience.CancelAfter(Patience);
        _application = await _builder.BuildAsync(patience.Token);
        await _application.StartAsync(patience.Token);
        var events = _application.ResourceNotifications;
        var node = await events.WaitForResourceHealthyAsync(
            "jobs", WaitBehavior.StopOnResourceUnavailable, patience.Token);
        Snapshot = node.Snapshot;
        var shop = await events.WaitForResourceAsync("shop", found => found.Snapshot.ExitCode == 0, patience.Token);

        var settings = new ConfigurationBuilder().AddInMemoryCollection(shop.Snapshot.EnvironmentVariables.Select(
            variable => KeyValuePair.Create(variable.Name.Replace("__", ":"), variable.Value))).Build();
        _shopServices.AddTimeMachine(settings.GetSection("TimeMachine"));
        _shopProvider = _shopServices.BuildServiceProvider();
        return _shopProvider.GetRequiredService<TimeMachineClient>();
    }

    public async Task PublishAsync()
    {
        var application = await _builder.BuildAsync(TestContext.Current.CancellationToken);
        await application.RunAsync(TestContext.Current.CancellationToken).WaitAsync(Patience);
    }

    public async ValueTask DisposeAsync()
    {
        await (_shopProvider?.DisposeAsync() ?? ValueTask.CompletedTask);
        await (_application?.StopAsync() ?? Task.CompletedTask);
        await _builder.DisposeAsync();
    }
}
