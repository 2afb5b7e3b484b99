using Aspire.Hosting.ApplicationModel;
using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace Aspire.Hosting.TimeMachine;

/// <summary>A node is healthy once it serves every kind of request. Otherwise the dashboard shows its response.
/// </summary>
internal sealed class NodeHealthCheck(TimeMachineResource node) : IHealthCheck
{
    // A new node is ready before it has its feature level. Until then, it refuses counts, searches and schedules.
    private static readonly string[] Paths = ["/readyz", "/count/default"];

    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false })
    {
        Timeout = TimeSpan.FromSeconds(10),
    };

    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var url = await node.Urls.GetValueAsync(cancellationToken).ConfigureAwait(false);
        var key = await node.ApiKey.GetValueAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            foreach (var path in Paths)
            {
                using var request = new HttpRequestMessage(HttpMethod.Get, url + path);
                request.Headers.Authorization = new("Bearer", key);
                using var response = await Http.SendAsync(request, cancellationToken).ConfigureAwait(false);
                if (!response.IsSuccessStatusCode)
                {
                    var reason = await response.Content.ReadAsStringAsync(cancellationToken).ConfigureAwait(false);
                    return HealthCheckResult.Unhealthy(reason);
                }
            }

            return HealthCheckResult.Healthy();
        }
        catch (HttpRequestException error)
        {
            return HealthCheckResult.Unhealthy($"The node does not respond: {error.Message}");
        }
    }
}
