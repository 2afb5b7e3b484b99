using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using TimeMachine.Api.Metrics;

namespace TimeMachine.Cli.Work;

/// <summary>Serves the health and the metrics of a worker. It checks no key, so it names the route only on loopback.
/// </summary>
internal sealed class WorkProbe(JobWorker worker, bool isOnLoopback) : IDisposable
{
    private readonly MetricsText _metrics = WorkMetrics.Collect(showsRoute: isOnLoopback);

    public async Task HandleAsync(HttpContext http)
    {
        var (status, text) = http.Request.Path.Value switch
        {
            "/healthz" => ResponseOf(await worker.CheckHealthAsync(new HealthCheckContext(), http.RequestAborted)),
            "/metrics" => (StatusCodes.Status200OK, _metrics.Write(out _)),
            _ => (StatusCodes.Status404NotFound, "The paths are /healthz and /metrics.\n"),
        };
        http.Response.StatusCode = status;
        http.Response.ContentType = "text/plain; version=0.0.4; charset=utf-8";
        await http.Response.WriteAsync(text, http.RequestAborted);
    }

    public void Dispose() => _metrics.Dispose();

    private (int Status, string Text) ResponseOf(HealthCheckResult health) => (
        health.Status == HealthStatus.Unhealthy ? StatusCodes.Status503ServiceUnavailable : StatusCodes.Status200OK,
        $"{health.Status}\n{(isOnLoopback ? health.Description : "")}".TrimEnd() + "\n");
}
