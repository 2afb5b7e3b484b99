using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.Cookies;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Options;

namespace TimeMachine.Clients.Tests.MappedConsole;

/// <summary>A console that nobody uses does not slide a cookie, but the application can still renew it.</summary>
public sealed class UnattendedConsoleTests
{
    private const string Scheme = CookieAuthenticationDefaults.AuthenticationScheme;
    private const string Unattended = "Time-Machine-Unattended: true";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Only_the_sliding_renewal_is_suppressed(bool hasEventsType)
    {
        var events = new RefreshingEvents();
        await using var app = await ConsoleApplication.CreateAsync(addServices: services =>
        {
            services.AddSingleton(events).AddDataProtection().UseEphemeralDataProtectionProvider();
            services.AddAuthentication(Scheme).AddCookie(cookie =>
            {
                cookie.Cookie.Name = "session";
                cookie.Events = hasEventsType ? cookie.Events : events;
                cookie.EventsType = hasEventsType ? typeof(RefreshingEvents) : null;
            });
        });
        app.App.MapTimeMachineConsole("/admin/jobs", "staff");
        await app.App.StartAsync();
        var session = $"Cookie: session={OldTicketOf(app.App.Services)}";

        Assert.True(await RenewsAsync(session));
        Assert.False(await RenewsAsync(session, Unattended));
        Assert.True(await RenewsAsync(session, Unattended, "Refresh: true"));
        Assert.Equal(3, events.CheckCount);

        async Task<bool> RenewsAsync(params string[] headers)
        {
            var reply = await app.CallAsync(null, "GET job/shop", null, headers);
            Assert.Equal(200, reply.Status);
            return reply.Headers.Contains("Set-Cookie: session=", StringComparison.Ordinal);
        }
    }

    private static string OldTicketOf(IServiceProvider services)
    {
        var now = TimeProvider.System.GetUtcNow();
        var user = new ClaimsPrincipal(new ClaimsIdentity([new(ClaimTypes.Role, ConsoleApplication.Viewer)], Scheme));
        var times = new AuthenticationProperties { IssuedUtc = now.AddDays(-8), ExpiresUtc = now.AddDays(6) };
        return services.GetRequiredService<IOptionsMonitor<CookieAuthenticationOptions>>().Get(Scheme)
            .TicketDataFormat.Protect(new AuthenticationTicket(user, times, Scheme));
    }

    private sealed class RefreshingEvents : CookieAuthenticationEvents
    {
        public int CheckCount { get; private set; }

        public override Task CheckSlidingExpiration(CookieSlidingExpirationContext context)
        {
            CheckCount++;
            return Task.CompletedTask;
        }

        public override Task ValidatePrincipal(CookieValidatePrincipalContext context)
        {
            context.ShouldRenew = context.Request.Headers.ContainsKey("Refresh");
            return Task.CompletedTask;
        }
    }
}
