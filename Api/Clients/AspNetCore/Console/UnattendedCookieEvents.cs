using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.Extensions.Options;

namespace TimeMachine.AspNetCore;

/// <summary>Prevents background requests from extending a sliding session. All events still reach the application,
/// which may renew the cookie itself, for example to store a rotated refresh token.</summary>
/// <remarks>Setting <c>OnCheckSlidingExpiration</c> would miss a subclass and an <c>EventsType</c>.</remarks>
internal sealed class UnattendedCookieEvents(CookieAuthenticationEvents own, Type? ownType) : CookieAuthenticationEvents
{
    /// <summary>Wraps the events of each cookie scheme, once.</summary>
    public static void AddTo(IServiceProvider services)
    {
        var cookies = services.GetRequiredService<IOptionsMonitor<CookieAuthenticationOptions>>();
        foreach (var cookie in services.GetRequiredService<IOptions<AuthenticationOptions>>().Value.Schemes
            .Where(static scheme => typeof(CookieAuthenticationHandler).IsAssignableFrom(scheme.HandlerType))
            .Select(scheme => cookies.Get(scheme.Name))
            .Where(static cookie => cookie.Events is not UnattendedCookieEvents))
        {
            cookie.Events = new UnattendedCookieEvents(cookie.Events, cookie.EventsType);
            cookie.EventsType = null;
        }
    }

    public override async Task CheckSlidingExpiration(CookieSlidingExpirationContext context)
    {
        await OwnOf(context.HttpContext).CheckSlidingExpiration(context).ConfigureAwait(false);
        context.ShouldRenew &= !context.Request.Headers.ContainsKey("Time-Machine-Unattended");
    }

    public override Task ValidatePrincipal(CookieValidatePrincipalContext context) =>
        OwnOf(context.HttpContext).ValidatePrincipal(context);

    public override Task SigningIn(CookieSigningInContext context) =>
        OwnOf(context.HttpContext).SigningIn(context);

    public override Task SignedIn(CookieSignedInContext context) =>
        OwnOf(context.HttpContext).SignedIn(context);

    public override Task SigningOut(CookieSigningOutContext context) =>
        OwnOf(context.HttpContext).SigningOut(context);

    public override Task RedirectToLogin(RedirectContext<CookieAuthenticationOptions> context) =>
        OwnOf(context.HttpContext).RedirectToLogin(context);

    public override Task RedirectToLogout(RedirectContext<CookieAuthenticationOptions> context) =>
        OwnOf(context.HttpContext).RedirectToLogout(context);

    public override Task RedirectToReturnUrl(RedirectContext<CookieAuthenticationOptions> context) =>
        OwnOf(context.HttpContext).RedirectToReturnUrl(context);

    public override Task RedirectToAccessDenied(RedirectContext<CookieAuthenticationOptions> context) =>
        OwnOf(context.HttpContext).RedirectToAccessDenied(context);

    private CookieAuthenticationEvents OwnOf(HttpContext http) =>
        ownType is null ? own : (CookieAuthenticationEvents)http.RequestServices.GetRequiredService(ownType);
}
