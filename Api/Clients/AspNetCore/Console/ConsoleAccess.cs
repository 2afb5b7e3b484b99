using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;

namespace TimeMachine.AspNetCore;

/// <summary>Decides whether a request may use a mapped console, and whether it may change something.</summary>
internal sealed class ConsoleAccess(string openPolicy, TimeMachineConsoleOptions options)
{
    /// <summary>Without this check, a misspelled name would show only when somebody needs the console.</summary>
    public static void RequirePolicy(IServiceProvider services, string policy)
    {
        ArgumentException.ThrowIfNullOrWhiteSpace(policy);
        using var scope = services.CreateScope();
        var search = scope.ServiceProvider.GetService<IAuthorizationPolicyProvider>()?.GetPolicyAsync(policy);
#pragma warning disable VSTHRD002 // Mapping is synchronous, and happens before the application serves requests.
        var found = search?.GetAwaiter().GetResult();
#pragma warning restore VSTHRD002
        if (found is null)
        {
            throw new InvalidOperationException(
                $"The console needs the authorization policy '{policy}', but the application has none with this name. "
                + $"Add it with builder.Services.AddAuthorizationBuilder().AddPolicy(\"{policy}\", ...).");
        }
    }

    /// <summary>Returns whether a page of another origin has sent the request, with the user's cookies.</summary>
    /// <remarks>Browsers send <c>Sec-Fetch-Site</c> only with HTTPS and to loopback addresses. Elsewhere, they send
    /// <c>Origin</c> with each change, and with each read whose response a script could see.</remarks>
    public static bool IsCrossSite(HttpRequest request)
    {
        if (request.Headers.TryGetValue("Sec-Fetch-Site", out var site))
        {
            return site != "same-origin" && site != "none";
        }

        return request.Headers.Origin.Count > 0 && !IsOriginOf(request.Host, request.Headers.Origin.ToString());
    }

    /// <summary>Returns whether the user meets the console's policy. Otherwise it responds as the application would.
    /// </summary>
    /// <remarks>The middleware has usually checked this. But it skips the policy for the page and in a group with
    /// <c>AllowAnonymous</c>, and it checks another endpoint if the path is rewritten after it.</remarks>
    public async Task<bool> AdmitAsync(HttpContext http, bool isPage)
    {
        var (policy, result) = await EvaluateAsync(http, openPolicy).ConfigureAwait(false);
        if (result.Challenged && isPage && ConsoleSession.WouldLoseFragment(http.Request))
        {
            await ConsoleSession.CarryFragmentAsync(http.Response).ConfigureAwait(false);
        }
        else if (!result.Succeeded)
        {
            await http.RequestServices.GetRequiredService<IAuthorizationMiddlewareResultHandler>()
                .HandleAsync(RefuseAsync, http, policy, result).ConfigureAwait(false);
        }

        return result.Succeeded;
    }

    public async Task<bool> MayChangeAsync(HttpContext http)
    {
        if (options.ReadOnly || options.WritePolicy is not { } writePolicy)
        {
            return !options.ReadOnly;
        }

        // A policy with its own authentication schemes replaces the user.
        var user = http.User;
        var (_, result) = await EvaluateAsync(http, writePolicy).ConfigureAwait(false);
        http.User = user;
        return result.Succeeded;
    }

    private static async Task<(AuthorizationPolicy Policy, PolicyAuthorizationResult Result)> EvaluateAsync(
        HttpContext http, string name)
    {
        var services = http.RequestServices;
        var policy = await services.GetRequiredService<IAuthorizationPolicyProvider>().GetPolicyAsync(name)
            .ConfigureAwait(false) ?? throw new InvalidOperationException($"The policy '{name}' no longer exists.");
        var evaluator = services.GetRequiredService<IPolicyEvaluator>();
        var identity = await evaluator.AuthenticateAsync(policy, http).ConfigureAwait(false);
        return (policy, await evaluator.AuthorizeAsync(policy, identity, http, resource: http).ConfigureAwait(false));
    }

    /// <summary>Runs only if the application's handler passes a refused request on.</summary>
    private static Task RefuseAsync(HttpContext http)
    {
        http.Response.StatusCode = StatusCodes.Status403Forbidden;
        return Task.CompletedTask;
    }

    /// <summary>The scheme is ignored, because a proxy may have ended TLS.</summary>
    private static bool IsOriginOf(HostString host, string origin) =>
        Uri.TryCreate(origin, UriKind.Absolute, out var sender)
        && Uri.TryCreate($"{sender.Scheme}://{host.ToUriComponent()}", UriKind.Absolute, out var own)
        && sender.Authority == own.Authority;
}
