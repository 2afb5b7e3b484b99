using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using TimeMachine.AspNetCore;

namespace TimeMachine.Client;

/// <summary>Makes the console a part of an application.</summary>
public static class TimeMachineConsoleExtensions
{
    /// <summary>Maps the console under a path. It shows the application's database to the users who meet a policy, and
    /// lets them change its jobs, schedules and routes. It cannot reach other databases, keys or nodes.</summary>
    /// <param name="endpoints">The application, or a group of its endpoints.</param>
    /// <param name="pattern">The path, such as <c>/admin/jobs</c>.</param>
    /// <param name="policy">The name of the authorization policy that each request must meet.</param>
    /// <exception cref="ArgumentException">The policy's name is empty.</exception>
    /// <exception cref="InvalidOperationException"><c>AddTimeMachine</c> was not called, or the application has no such
    /// policy.</exception>
    public static IEndpointConventionBuilder MapTimeMachineConsole(
        this IEndpointRouteBuilder endpoints, [StringSyntax("Route")] string pattern, string policy) =>
        endpoints.MapTimeMachineConsole(pattern, policy, new TimeMachineConsoleOptions());

    /// <summary>Maps the console under a path, and limits who may change something with it.</summary>
    /// <param name="endpoints">The application, or a group of its endpoints.</param>
    /// <param name="pattern">The path, such as <c>/admin/jobs</c>.</param>
    /// <param name="policy">The name of the authorization policy that each request must meet.</param>
    /// <param name="options">Makes the console read-only, for all users or for some.</param>
    /// <exception cref="ArgumentException">A policy's name is empty.</exception>
    /// <exception cref="InvalidOperationException"><c>AddTimeMachine</c> was not called, or the application has no such
    /// policy.</exception>
    public static IEndpointConventionBuilder MapTimeMachineConsole(
        this IEndpointRouteBuilder endpoints,
        [StringSyntax("Route")] string pattern,
        string policy,
        TimeMachineConsoleOptions options)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(options);
        var services = endpoints.ServiceProvider;
        if (services.GetService<JobTypes>() is null)
        {
            throw new InvalidOperationException("Call AddTimeMachine(...) on the application's services first.");
        }

        ConsoleAccess.RequirePolicy(services, policy);
        if (options.WritePolicy is { } writePolicy)
        {
            ConsoleAccess.RequirePolicy(services, writePolicy);
        }

        UnattendedCookieEvents.AddTo(services);
        RequestDelegate handle = new ConsoleEndpoint(new ConsoleAccess(policy, options), services).HandleAsync;
        var group = endpoints.MapGroup(pattern);
        group.Map($"{{**{ConsoleEndpoint.PathValue}}}", handle).RequireAuthorization(policy);

        // The page checks the policy itself, because it must act before the sign-in. This replaces a fallback policy.
        group.MapGet("", handle).RequireAuthorization(static any => any.RequireAssertion(static _ => true));

        // The output cache ignores the header Cache-Control.
        return group.CacheOutput(static cache => cache.NoCache()).ExcludeFromDescription();
    }
}
