using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using TimeMachine.Api;
using TimeMachine.Api.Endpoints.Jobs;

namespace TimeMachine.Testing.Node;

/// <summary>Serves the product's REST interface on a free port of this machine, without API keys.</summary>
internal static class RestHost
{
    private static readonly PathString[] Unsupported = ["/cluster", "/key", "/backup", "/restore", "/swagger"];

    public static async Task<WebApplication> StartAsync(IGrainFactory grains, TimeProvider time)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Services.AddSingleton(grains).AddSingleton<TimeProvider>(new WallClockOnly(time))
            .AddSingleton<IReadiness, Stubs>().AddSingleton<IKeySource, Stubs>().AddSingleton<IHostLifetime, Stubs>()
            .AddSingleton(static services => IdleScheduleGate.Open(services.GetRequiredService<IGrainFactory>()))
            .AddTimeMachineApi(new ApiOptions { AllowAnonymous = true, ServesSwagger = false });
        var app = builder.Build();
        app.Use(RefuseUnsupportedAsync);
        app.MapTimeMachine();
        await app.StartAsync().ConfigureAwait(false);
        return app;
    }

    private static Task RefuseUnsupportedAsync(HttpContext http, RequestDelegate next)
    {
        if (!Array.Exists(Unsupported, path => http.Request.Path.StartsWithSegments(path)))
        {
            return next(http);
        }

        (http.Response.StatusCode, http.Response.ContentType) = (StatusCodes.Status404NotFound, "application/json");
        return http.Response.WriteAsync(
            """{"error":"The test server has only jobs, routes and databases.","code":"E026"}""");
    }

    /// <summary>The test's date with real timers. Limits for slow connections must not expire when the test skips a
    /// day.</summary>
    private sealed class WallClockOnly(TimeProvider time) : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => time.GetUtcNow();
    }

    /// <summary>Always ready, has no keys, and leaves Ctrl+C to the test's process.</summary>
    private sealed class Stubs : IReadiness, IKeySource, IHostLifetime
    {
        public ValueTask<ReadinessReport> CheckAsync(CancellationToken cancellationToken) =>
            ValueTask.FromResult(new ReadinessReport(IsReady: true, "ready"));

        public ValueTask<Grains.Interfaces.StoredKeys?> FindAsync(byte[] sha256) =>
            ValueTask.FromResult<Grains.Interfaces.StoredKeys?>(new() { Keys = [] });

        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
