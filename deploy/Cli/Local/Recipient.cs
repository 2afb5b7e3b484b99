using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace TimeMachine.Cli.Local;

/// <summary>An HTTP server for webhooks.</summary>
internal sealed class Recipient : IAsyncDisposable
{
    private static readonly TimeSpan StopWaitMax = TimeSpan.FromSeconds(5);

    private readonly WebApplication _app;

    private Recipient(WebApplication app) => _app = app;

    /// <summary>The address for the <c>webhook_url</c> of routes.</summary>
    public string Url => _app.Urls.First() + "/hook";

    /// <summary>Starts a recipient on a free port.</summary>
    /// <param name="take">Called with the collection and the id of each job that arrives, on any thread.</param>
    public static Task<Recipient> StartAsync(Action<string, string> take) => StartAsync((collection, job) =>
    {
        take(collection, job);
        return Task.CompletedTask;
    });

    /// <summary>Starts a recipient on a free port.</summary>
    /// <param name="take">Called with the collection and the id of each job that arrives, on any thread. The response
    /// is sent when the task ends.</param>
    public static Task<Recipient> StartAsync(Func<string, string, Task> take) =>
        StartAsync(port: 0, http => TakeAsync(http, take));

    /// <summary>Starts a recipient.</summary>
    /// <param name="port">The port; 0 for a free one.</param>
    /// <param name="handle">Handles each request.</param>
    /// <param name="address">Null for loopback.</param>
    /// <exception cref="IOException">The port is in use.</exception>
    public static async Task<Recipient> StartAsync(int port, RequestDelegate handle, IPAddress? address = null)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore();
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(address ?? IPAddress.Loopback, port));
        builder.Services.AddSingleton<IHostLifetime, NoSignals>();
        var app = builder.Build();
        app.Run(handle);
        await app.StartAsync();
        return new Recipient(app);
    }

    /// <summary>Sends the responses that were written. Disposal alone resets their connections.</summary>
    public async Task StopAsync()
    {
        using var patience = new CancellationTokenSource(StopWaitMax);
        await _app.StopAsync(patience.Token);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync() => await _app.DisposeAsync();

    private static async Task TakeAsync(HttpContext http, Func<string, string, Task> take)
    {
        var taking = take(Named(http, "Time-Machine-Collection"), Named(http, "Time-Machine-Job"));
        await http.Request.Body.CopyToAsync(Stream.Null, http.RequestAborted);
        await taking;
        http.Response.StatusCode = StatusCodes.Status204NoContent;
    }

    private static string Named(HttpContext http, string header) =>
        Uri.UnescapeDataString(http.Request.Headers[header].ToString());

    /// <summary>Leaves Ctrl+C to the command.</summary>
    private sealed class NoSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
