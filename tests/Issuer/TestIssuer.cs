using System.Diagnostics;
using System.Text.Json.Nodes;

namespace TimeMachine.Tests;

/// <summary>Runs the issuer of this folder in a process.</summary>
internal sealed class TestIssuer(Process process, string url) : IAsyncDisposable
{
    public const string Audience = "time-machine";
    public const string ClientId = "people";

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    public string Url => url;

    /// <summary>The arguments of a node. Operators may do everything, and readers may read.</summary>
    public string[] NodeArguments => [.. Settings.Select(static setting => $"--Api:SignIn:{setting}")];

    private string[] Settings =>
    [
        $"Issuer={url}", $"Audience={Audience}", $"ClientId={ClientId}",
        .. Grant(0, "operators", "read:*", "write:*", "admin:*", "cluster:read", "cluster:admin"),
        .. Grant(1, "readers", "read:*"),
    ];

    /// <summary>Skips the test if the issuer is not installed. With a certificate and key, it serves HTTPS.</summary>
    public static async Task<TestIssuer> StartAsync(string repositoryRoot, string? pem = null)
    {
        var folder = Path.Combine(repositoryRoot, "tests", "Issuer");
        var isInstalled = Directory.Exists(Path.Combine(folder, "node_modules"));
        Suite.Require(isInstalled, "The issuer needs Node.js 26 or newer, and: npm ci --prefix tests/Issuer");
        var process = Process.Start(new ProcessStartInfo("node", [Path.Combine(folder, "main.mjs")])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["ISSUER_PEM"] = pem },
        })!;
        var errors = process.StandardError.ReadToEndAsync();
        var address = await process.StandardOutput.ReadLineAsync();
        return new TestIssuer(process, address ?? throw new InvalidOperationException(await errors));
    }

    /// <summary>Gets a token with the credentials of the client <c>service</c>.</summary>
    public async Task<string> GetServiceTokenAsync(string audience = Audience)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, url + "/token");
        request.Headers.Authorization = new("Basic", Convert.ToBase64String("service:secret"u8));
        request.Content = new FormUrlEncodedContent(
            [new("grant_type", "client_credentials"), new("resource", $"urn:{audience}")]);
        using var response = await _http.SendAsync(request);
        return (string)(await ReadAsync(response))["access_token"]!;
    }

    /// <summary>Makes a token with any claims. A null removes the default of <c>iss</c> or <c>aud</c>.</summary>
    public async Task<string> SignAsync(JsonNode claims, string signer = "issuer") =>
        (string)(await ControlAsync("sign", new { claims, signer }))!;

    public Task RotateAsync(bool keepsOld) => ControlAsync("rotate", new { keepsOld });

    public Task SetDownAsync(bool isDown) => ControlAsync("set", new { isDown });

    public Task SetTokenSecondsAsync(int tokenSeconds) => ControlAsync("set", new { tokenSeconds });

    /// <summary>Overrides <c>audience</c> or <c>accessTokenFormat</c> of all new tokens.</summary>
    public Task SetApiAsync(string json) => ControlAsync("set", new { api = JsonNode.Parse(json) });

    /// <summary>Refuses all requests for tokens with an OAuth error or with "no body", unless it is null.</summary>
    public Task SetTokenErrorAsync(string? tokenError) => ControlAsync("set", new { tokenError });

    /// <summary>Returns the number of requests to a path, such as <c>/token</c>.</summary>
    public async Task<int> CountAsync(string path) => (int)await ControlAsync("count", new { path });

    public async ValueTask DisposeAsync()
    {
        _http.Dispose();
        process.StandardInput.Close();
        await process.WaitForExitAsync();
        process.Dispose();
    }

    private static string[] Grant(int index, string group, params string[] scopes) =>
    [
        $"Grants:{index}:Claim=groups", $"Grants:{index}:Value={group}",
        .. scopes.Select((scope, i) => $"Grants:{index}:Scopes:{i}={scope}"),
    ];

    private static async Task<JsonNode> ReadAsync(HttpResponseMessage response) =>
        JsonNode.Parse(await response.EnsureSuccessStatusCode().Content.ReadAsStringAsync())!;

    private async Task<JsonNode> ControlAsync(string name, object body)
    {
        using var response = await _http.PostAsJsonAsync($"{url}/test/{name}", body);
        return await ReadAsync(response);
    }
}
