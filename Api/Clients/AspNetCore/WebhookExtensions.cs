using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace TimeMachine.AspNetCore;

/// <summary>Lets an application receive its jobs.</summary>
public static class WebhookExtensions
{
    /// <summary>Maps the endpoint for webhooks. It verifies each request with
    /// <see cref="TimeMachineOptions.WebhookSecrets"/>, drops duplicates, and calls the job's
    /// <see cref="JobHandler{T}"/>. The signature is its authentication, so it allows anonymous requests.</summary>
    /// <exception cref="InvalidOperationException"><c>AddTimeMachine</c> was not called.</exception>
    /// <exception cref="ArgumentException">There is no secret, or one is malformed.</exception>
    public static IEndpointConventionBuilder MapTimeMachineWebhooks(
        this IEndpointRouteBuilder endpoints, [StringSyntax("Route")] string pattern)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        var services = endpoints.ServiceProvider;
        var types = services.GetService<JobTypes>()
            ?? throw new InvalidOperationException("Call AddTimeMachine(...) on the application's services first.");
        var options = services.GetRequiredService<IOptions<TimeMachineOptions>>().Value;
        var time = services.GetService<TimeProvider>() ?? TimeProvider.System;
        var endpoint = new WebhookEndpoint(
            new WebhookVerifier(options.WebhookSecrets, time),
            types,
            options.ReportExceptions ?? false,
            services.GetRequiredService<ILogger<WebhookEndpoint>>());
        types.HasWebhookEndpoint = true;
        var running = services.GetRequiredService<RunningJobs>();
        RequestDelegate handle = http => running.TrackAsync(() => endpoint.HandleAsync(http));
        return endpoints.MapMethods(pattern, [HttpMethods.Post, HttpMethods.Put, HttpMethods.Patch], handle)
            .AllowAnonymous().DisableAntiforgery().ExcludeFromDescription();
    }
}
