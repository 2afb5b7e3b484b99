using System.Collections.Concurrent;
using System.Net;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans.Configuration;
using Shop;
using TimeMachine.Client;

namespace TimeMachine.Silo.Tests.OrleansClient;

/// <summary>An application as the manual registers it, whose calls and connections a test can disturb.</summary>
internal sealed class GatewayApplication : IOutgoingGrainCallFilter, IAsyncDisposable
{
    /// <summary>Only prevents waiting forever.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    private static int _count;

    private readonly HostApplicationBuilder _builder = Host.CreateEmptyApplicationBuilder(settings: null);
    private readonly ConcurrentQueue<ConnectionContext> _links = new();
    private volatile IPEndPoint[] _unreachable = [];
    private IHost? _host;

    public GatewayApplication(IPEndPoint[] gateways, string key = GatewayCluster.Key)
    {
        _builder.AddOrleansClient(key, gateways);
        TimeMachine = _builder.AddGateways();
        TimeMachine.Services.AddSingleton<IOutgoingGrainCallFilter>(this)
            .Configure<ClientConnectionOptions>(links => links.ConfigureConnection(pipe => pipe.Use(Tap)))
            .Configure<TimeMachineOptions>(options =>
            {
                options.Database = Database;
                options.RetryFor = RetryFor;
                options.TryTimeout = 2 * Patience;
            });
    }

    public string Database { get; init; } = $"shop-{Interlocked.Increment(ref _count)}";

    public TimeSpan RetryFor { get; init; } = Patience;

    public TimeMachineBuilder TimeMachine { get; }

    /// <summary>Makes each try of a call.</summary>
    public Func<IOutgoingGrainCallContext, Task> Try { get; set; } = static call => call.Invoke();

    public IClusterClient Grains => _host!.Services.GetRequiredService<IClusterClient>();

    public TimeMachineClient Client => _host!.Services.GetRequiredService<TimeMachineClient>();

    public IJobScheduler Jobs => _host!.Services.GetRequiredService<IJobScheduler>();

    public Task StartAsync()
    {
        _host = _builder.Build();
        return _host.StartAsync();
    }

    /// <summary>Breaks all connections, and each later one to these gateways.</summary>
    public void Lose(params IPEndPoint[] gateways)
    {
        _unreachable = gateways;
        foreach (var link in _links.ToArray())
        {
            link.Abort();
        }
    }

    public Task Invoke(IOutgoingGrainCallContext context) => Try(context);

    public async ValueTask DisposeAsync()
    {
        await (_host?.StopAsync() ?? Task.CompletedTask);
        _host?.Dispose();
    }

    private ConnectionDelegate Tap(ConnectionDelegate next) => link =>
    {
        _links.Enqueue(link);
        return _unreachable.Contains(link.RemoteEndPoint) ? throw new IOException("The gateway is lost.") : next(link);
    };
}
