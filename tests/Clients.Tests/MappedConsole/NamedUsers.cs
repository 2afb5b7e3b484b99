using System.Security.Claims;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Authentication;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace TimeMachine.Clients.Tests.MappedConsole;

/// <summary>A sign-in in which the cookie <c>user</c> names the user, whose name is also the role.</summary>
internal sealed class NamedUsers(
    IOptionsMonitor<AuthenticationSchemeOptions> options, ILoggerFactory loggers, UrlEncoder encoder)
    : AuthenticationHandler<AuthenticationSchemeOptions>(options, loggers, encoder)
{
    public static void AddTo(IServiceCollection services) => services.AddWebEncoders().AddAuthenticationCore(schemes =>
    {
        schemes.AddScheme<NamedUsers>("named", displayName: null);
        schemes.DefaultScheme = "named";
    });

    protected override Task<AuthenticateResult> HandleAuthenticateAsync()
    {
        if (Request.Cookies["user"] is not { } name)
        {
            return Task.FromResult(AuthenticateResult.NoResult());
        }

        var identity = new ClaimsIdentity([new(ClaimTypes.Name, name), new(ClaimTypes.Role, name)], Scheme.Name);
        return Task.FromResult(AuthenticateResult.Success(new(new ClaimsPrincipal(identity), Scheme.Name)));
    }
}
