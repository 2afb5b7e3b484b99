using System.Text;
using System.Text.Json.Nodes;

namespace TimeMachine.Clients.Tests.Testing;

/// <summary>Sends plain REST requests to a test server.</summary>
internal sealed class RestProbe(TimeMachineTestServer server) : IDisposable
{
    private readonly HttpClient _http = new() { BaseAddress = new Uri(server.Url) };

    /// <summary>Returns the body of a response that must have a status of success, or else the given one.</summary>
    public async Task<JsonNode> SendAsync(string method, string path, string? json = null, int? status = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), path);
        request.Content = json is null ? null : new StringContent(json, Encoding.UTF8, "application/json");
        using var response = await _http.SendAsync(request);
        var body = await response.Content.ReadAsStringAsync();
        Assert.True(status is null ? response.IsSuccessStatusCode : (int)response.StatusCode == status, body);
        return JsonNode.Parse(body)!;
    }

    public Task<JsonNode> GetAsync(string path) => SendAsync("GET", path);

    public void Dispose() => _http.Dispose();
}
