using System.Text;
using Microsoft.Extensions.Configuration;
using TimeMachine.Api.Tests.Hosting;

namespace TimeMachine.Api.Tests.Access.Tokens;

/// <summary>The settings of docs/issuers.md, and tokens with the claims that each issuer documents. Only the source of
/// the keys is replaced, so that no issuer is called.</summary>
public sealed class RecipeTests
{
    [Theory]
    [InlineData("Entra ID", "oidc:operator@shop.example read:* write:*", """
        {"iss":"https://login.microsoftonline.com/TENANT-ID/v2.0","aud":"API-ID","azp":"CLIENT-ID","scp":"use",
         "preferred_username":"operator@shop.example","roles":["on-call"],"ver":"2.0"}
        """)]
    [InlineData("Entra ID", "oidc:caller write:shop work:shop", """
        {"iss":"https://login.microsoftonline.com/TENANT-ID/v2.0","aud":"API-ID","azp":"SERVICE-ID","ver":"2.0"}
        """)]
    [InlineData("Entra ID", "E024", """{"iss":"https://sts.windows.net/TENANT-ID/","aud":"api://API-ID"}""")]
    [InlineData("Tokens of version 1", "oidc-v1:operator@shop.example read:* write:*", """
        {"iss":"https://sts.windows.net/TENANT-ID/","aud":"api://API-ID","appid":"CLIENT-ID",
         "upn":"operator@shop.example","roles":["on-call"],"ver":"1.0"}
        """)]
    [InlineData("Tokens of version 1", "oidc-v1:caller write:shop work:shop", """
        {"iss":"https://sts.windows.net/TENANT-ID/","aud":"api://API-ID","appid":"SERVICE-ID","ver":"1.0"}
        """)]
    [InlineData("Keycloak", "oidc:operator read:* write:*", """
        {"iss":"https://login.example/realms/company","aud":["time-machine","account"],"azp":"time-machine-people",
         "preferred_username":"operator","resource_access":{"time-machine":{"roles":["on-call"]}}}
        """)]
    [InlineData("Keycloak", "E024", """{"iss":"https://login.example/realms/company","aud":"account"}""")]
    [InlineData("Auth0", "oidc:auth0|7 read:* write:*", """
        {"iss":"https://TENANT.auth0.com/","aud":["https://time-machine.example","https://TENANT.auth0.com/userinfo"],
         "sub":"auth0|7","azp":"CLIENT-ID","permissions":["operate:jobs"]}
        """)]
    [InlineData("Cognito", "oidc:operator read:* write:*", """
        {"iss":"https://cognito-idp.REGION.amazonaws.com/POOL-ID","client_id":"CLIENT-ID","token_use":"access",
         "scope":"openid time-machine/use","username":"operator","cognito:groups":["on-call"]}
        """)]
    [InlineData("Cognito", "oidc:SERVICE-ID write:shop work:shop", """
        {"iss":"https://cognito-idp.REGION.amazonaws.com/POOL-ID","client_id":"SERVICE-ID","token_use":"access",
         "scope":"time-machine/use","sub":"SERVICE-ID"}
        """)]
    [InlineData("Cognito", "E024", """
        {"iss":"https://cognito-idp.REGION.amazonaws.com/POOL-ID","client_id":"SERVICE-ID","scope":"other/use",
         "aud":"time-machine/use"}
        """)]
    [InlineData("Dex", "oidc:operator@shop.example read:* write:*", """
        {"iss":"https://login.example/dex","aud":"time-machine","email":"operator@shop.example","groups":["on-call"]}
        """)]
    [InlineData("Kubernetes", "oidc-pods:system:serviceaccount:shop:report read:shop", """
        {"iss":"https://kubernetes.default.svc.cluster.local","aud":["time-machine"],
         "sub":"system:serviceaccount:shop:report","kubernetes.io":{"namespace":"shop"}}
        """)]
    public async Task A_recipe_gives_a_token_its_name_and_scopes(string heading, string expected, string claims)
    {
        using var keys = new KeyFile();
        await using var api = await ApiHost.StartAsync(OptionsOf(heading, keys));

        var answer = await api.SendAsync("GET", "/whoami", null, Keys.Header(keys.Sign(claims)));

        var actual = answer.Json["scopes"] is { } scopes
            ? string.Join(' ', scopes.AsArray().Prepend(answer.Json["name"]))
            : answer.Code;
        Assert.Equal(expected, actual);
    }

    private static ApiOptions OptionsOf(string heading, KeyFile keys)
    {
        var page = File.ReadAllText(Path.Combine(Repository.Root, "docs", "issuers.md")).ReplaceLineEndings("\n");
        var settings = page.Split($"# {heading}\n")[1].Split("```json")[1].Split("```")[0];
        using var json = new MemoryStream(Encoding.UTF8.GetBytes("{" + settings + "}"));
        var options = Keys.Options();
        new ConfigurationBuilder().AddJsonStream(json).Build()
            .Bind(options, static binder => binder.ErrorOnUnknownConfiguration = true);
        foreach (var entry in options.EnabledIssuers)
        {
            entry.KeysFile = keys.Name;
            entry.DocumentUrl = entry.KeysUrl = entry.TokenFile = entry.AuthorityFile = "";
        }

        Assert.Null(options.FindProblem([]));
        return options;
    }
}
