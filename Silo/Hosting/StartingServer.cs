using System.Net;
using System.Net.Sockets;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Options;
using TimeMachine.Api.Hosting;
using TimeMachine.Silo.Configuration;

namespace TimeMachine.Silo.Hosting;

/// <summary>Serves the HTTP port until the node's host takes it over. That host cannot be built without the SQL
/// database. <c>/livez</c> returns 200, and all other paths return 503 with what the node waits for.</summary>
internal sealed class StartingServer : IConnectionListenerFactory, IAsyncDisposable
{
    /// <summary>How long accepted connections are still served after the handover. They are then closed, because the
    /// node's limit of connections does not count them.</summary>
    internal static readonly TimeSpan DrainMax = TimeSpan.FromSeconds(10);

    /// <summary>How long open requests may take when the server stops.</summary>
    private static readonly TimeSpan StopMax = TimeSpan.FromSeconds(1);

    private readonly WebApplication _app;
    private readonly bool _hasRest;
    private volatile string _reason = "the node is starting";
    private StartingListener? _listener;
    private bool _isDisposed;

    /// <exception cref="BadSettingsException">The certificate of the port is invalid.</exception>
    public StartingServer(SiloSettings settings)
    {
        var builder = ProcessHost.CreateBuilder(settings);
        builder.Services.Configure<HostOptions>(host => host.ShutdownTimeout = StopMax);

        // Kestrel uses the transport that was added last.
        builder.Services.AddSingleton<IConnectionListenerFactory>(this);
        _hasRest = settings.Api.Enabled;
        _app = builder.Build();
        _app.Run(RespondAsync);
    }

    /// <summary>What the node waits for. Any client can read it, so it must not hold a secret.</summary>
    public string Reason { get => _reason; set => _reason = value; }

    public Task OpenAsync(CancellationToken cancellation) => _app.StartAsync(cancellation);

    public ValueTask<IConnectionListener> BindAsync(EndPoint endpoint, CancellationToken cancellationToken = default)
    {
        var sockets = _app.Services.GetRequiredService<IOptions<SocketTransportOptions>>();
        _listener = new StartingListener(endpoint, sockets.Value);
        return ValueTask.FromResult<IConnectionListener>(_listener);
    }

    /// <inheritdoc cref="StartingListener.TakeSocket"/>
    public Socket? TakeSocket() => _listener?.TakeSocket();

    /// <summary>Serves the connections that were accepted before the handover, and then stops. An immediate stop would
    /// close those whose request has not arrived yet. The token ends the wait without an error.</summary>
    public async Task DrainAsync(TimeProvider time, CancellationToken cancellation)
    {
        var drained = _listener?.WaitUntilDrainedAsync(DrainMax, time, cancellation) ?? Task.CompletedTask;
        await drained.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, true))
        {
            return;
        }

        await _app.StopAsync(CancellationToken.None);
        await _app.DisposeAsync();
    }

    private Task RespondAsync(HttpContext http)
    {
        // A connection that stayed open could not reach the node's host, and closing it later could lose a request.
        http.Response.Headers.Connection = "close";
        if (http.Request.Path == "/livez")
        {
            return HealthEndpoints.WriteAliveAsync(http);
        }

        if (!_hasRest)
        {
            return HealthEndpoints.WriteAsync(http, isGood: false, _reason);
        }

        NotReadyResponse.Write(http.Response, _reason);
        return Task.CompletedTask;
    }
}
