using System.Text.Json;
using Microsoft.Extensions.Configuration;
using TimeMachine.Api.Access.Tokens;

namespace TimeMachine.Api.Tests.Access.Tokens;

public sealed class SignInSettingsTests
{
    [Theory]
    [InlineData("SignIn:Issuer=", "SignIn:Issuer is empty")]
    [InlineData("SignIn:Issuer=login.example", "SignIn:Issuer must be")]
    [InlineData("SignIn:Issuer=http://login.example", "HTTP is allowed only on loopback")]
    [InlineData("SignIn:Issuer=https://login.example/.well-known/openid-configuration", "must end before")]
    [InlineData("SignIn:Audience=", "SignIn:Audience is empty")]
    [InlineData("SignIn:AuthorityFile=none.pem", "'none.pem' is no file")]
    [InlineData("SignIn:Grants:0:Claim=groups", "SignIn:Grants:7:Value is empty")]
    [InlineData("SignIn:Audience=jobs ", "ends with a space")]
    [InlineData("SignIn:RequestParameters=scope=openid", "parameter scope twice")]
    [InlineData("SignIn:RequestParameters=resource=a&resource=b", "parameter resource twice")]
    [InlineData("SignIn:AudienceClaim=", "AudienceClaim is empty")]
    [InlineData("SignIn:DocumentUrl=http://inner.example", "DocumentUrl must be an HTTPS address")]
    [InlineData("SignIn:KeysUrl=https://a:b@inner.example", "KeysUrl must be an HTTPS address without a password")]
    [InlineData("SignIn:KeysFile=none.json", "KeysFile 'none.json' is no file")]
    [InlineData("SignIn:TokenFile=eyJhbGci.e30.a", "TokenFile must be the path of a file, not its content.")]
    [InlineData("SignIn:LoginPort=65536", "LoginPort must be from 0 to 65535")]
    [InlineData("SignIn:SignOutParameters=id_token_hint=a", "parameter id_token_hint twice")]
    [InlineData("AllowAnonymous=true", "AllowAnonymous allows everything")]
    public void A_bad_setting_is_named(string setting, string problem)
    {
        var options = SignInHost.OptionsFor("https://login.example");
        Assert.Null(options.FindProblem([]));

        new ConfigurationBuilder().AddCommandLine([setting]).Build().Bind(options);

        Assert.Contains(problem, options.FindProblem([]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("Name=", "Name is empty")]
    [InlineData("Name=a:b", "Name must have")]
    [InlineData("Name=people", "Name 'people' is used twice")]
    [InlineData("Issuer=", "Issuer is empty")]
    [InlineData("Issuer=https://login.example/", "Issuer and Audience are those of an earlier entry")]
    [InlineData("ClientId=console", "ClientId and the other settings")]
    [InlineData("KeysFile=a KeysUrl=b", "KeysFile conflicts with KeysUrl")]
    public void A_bad_setting_of_a_further_issuer_is_named(string settings, string problem)
    {
        var options = SignInHost.OptionsFor("https://login.example");
        options.SignIn.Name = "people";
        options.Issuers.Add(FurtherIssuer(0));

        new ConfigurationBuilder().AddCommandLine(settings.Split(' ')).Build().Bind(options.Issuers[0]);

        Assert.Contains("Api:Issuers:0:" + problem, options.FindProblem([]), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(8, false, true)]
    [InlineData(9, false, false)]
    [InlineData(1, true, false)]
    public void Further_issuers_are_limited_and_exclude_anonymous_callers(int count, bool isOpen, bool isValid)
    {
        var options = Keys.Options(isOpen);

        Enumerable.Range(0, count).Select(FurtherIssuer).ToList().ForEach(options.Issuers.Add);

        Assert.Equal(isValid, options.FindProblem([]) is null);
    }

    [Theory]
    [InlineData("kubernetes.io.namespace", "shop", true)]
    [InlineData("kubernetes.namespace", "shop", false)]
    [InlineData("resource_access.jobs.example.com.roles", "admin", true)]
    [InlineData("resource_access.jobs.roles", "admin", false)]
    [InlineData("groups", "on call", true)]
    [InlineData("groups", "call", false)]
    [InlineData("scope", "jobs.read", true)]
    [InlineData("scope", "jobs", false)]
    [InlineData("realm_access.roles", "admin", true)]
    [InlineData("realm_access", "admin", false)]
    [InlineData("https://shop.example/team", "7", true)]
    [InlineData("staff", "true", true)]
    [InlineData("staff.more", "true", false)]
    public void A_grant_matches_a_whole_value(string claim, string value, bool matches)
    {
        var options = new SignInOptions { Grants = { new() { Claim = claim, Value = value, Scopes = { "read:*" } } } };
        var claims = JsonElement.Parse("""
            {"sub":"a","groups":["on call",null],"scope":"openid jobs.read","realm_access":{"roles":["admin"]},
             "https://shop.example/team":7,"staff":true,"kubernetes.io":{"namespace":"shop"},
             "resource_access":{"jobs":{"roles":[]},"jobs.example.com":{"roles":["admin"]}}}
            """);

        var caller = new ClaimMap(options).CallerOf(claims)!;

        Assert.Equal(matches ? 1 : 0, caller.Scopes.Length);
    }

    [Fact]
    public void Two_scopes_in_one_entry_are_refused()
    {
        var grant = new GrantOptions { Claim = "groups", Value = "a", Scopes = { "read:*,write:*" } };

        Assert.Equal("Scopes must have one entry for each scope.", grant.FindProblem());
    }

    [Fact]
    public void A_name_is_one_short_line()
    {
        var claims = JsonSerializer.SerializeToElement(new { sub = "a\n" + new string('b', 500) });

        var caller = new ClaimMap(new SignInOptions { NameClaim = "email" }).CallerOf(claims)!;

        Assert.Equal("oidc:a\uFFFD" + new string('b', 126), caller.StarterName);
    }

    private static SignInOptions FurtherIssuer(int number)
    {
        var entry = SignInHost.OptionsFor($"https://pods-{number}.example").SignIn;
        entry.Name = $"pods-{number}";
        return entry;
    }
}
