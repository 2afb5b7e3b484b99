using System.Text;
using System.Text.Json.Nodes;

namespace TimeMachine.Chaos.Http;

/// <summary>Sends a request once, to one node. The retries of a client would hide a node that refuses it.</summary>
internal static class PlainRest
{
    private static readonly HttpClient Client = new(new SocketsHttpHandler { UseProxy = false });

    /// <exception cref="HttpRequestException">The node cannot be reached, or has refused the request.</exception>
    public static async Task<JsonNode> AskAsync(this NodeProcess node, string method, string path, string? json = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(method), node.RestUrl + path);
        request.Content = json is null ? null : new StringContent(json, Encoding.UTF8, "application/json");
        using var response = await Client.SendAsync(request);
        var body = await response.Content.ReadAsStringAsync();
        if (!response.IsSuccessStatusCode)
        {
            var message = $"{method} {path} returned {(int)response.StatusCode} {body}";
            throw new HttpRequestException(message, inner: null, response.StatusCode);
        }

        return body.Length == 0 ? new JsonObject() : JsonNode.Parse(body)!;
    }
}
