using System.Diagnostics.Metrics;
using TimeMachine.Api.Metrics;

namespace TimeMachine.Api.Hosting;

/// <summary>Serves <c>/metrics</c>: our meters and those of Orleans and the runtime, as Prometheus text.</summary>
public sealed partial class MetricsEndpoint : IDisposable
{
    private readonly MetricsText _metrics;
    private readonly ILogger<MetricsEndpoint> _log;

    /// <summary>Starts listening. An instrument appears with its first measurement.</summary>
    /// <remarks>Meters of other hosts in the process are ignored, or one node would show another's values.</remarks>
    public MetricsEndpoint(IMeterFactory meters, ILogger<MetricsEndpoint> log)
    {
        _log = log;
        _metrics = new MetricsText(MetricNaming.OfNode, instrument =>
            instrument.Meter is { Name: "TimeMachine" or "Microsoft.Orleans" or "System.Runtime", Scope: var scope }
            && (scope is null || scope == meters));
    }

    /// <summary>Maps the endpoint.</summary>
    public void Map(WebApplication app)
    {
        ArgumentNullException.ThrowIfNull(app);
        app.MapMethods("/metrics", [HttpMethods.Get, HttpMethods.Head], WriteAsync);
    }

    /// <inheritdoc/>
    public void Dispose() => _metrics.Dispose();

    private async Task WriteAsync(HttpContext http)
    {
        var text = _metrics.Write(out var failure);
        if (failure is not null)
        {
            LogMissing(failure);
        }

        if (http.RequestServices.GetService<MetricNames>() is { } names)
        {
            text = await names.ShowAsync(http, text);
        }

        http.Response.ContentType = "text/plain; version=0.0.4; charset=utf-8";
        await http.Response.WriteAsync(text, http.RequestAborted);
    }

    [LoggerMessage(LogLevel.Warning, "Some metrics cannot be read and are missing in /metrics.")]
    private partial void LogMissing(AggregateException error);
}
