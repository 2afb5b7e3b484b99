using System.Net.Sockets;

namespace TimeMachine.Local;

/// <summary>The address of a running node, and its API key.</summary>
/// <remarks>It is no record, because that would print the key.</remarks>
internal sealed class NodeAccess(string url, string key)
{
    // Another instance may run a node of 0.5.0, which can be ready before it serves counts and schedules.
    private static readonly string[] ProbedPaths = ["/readyz", "/count/default"];

    private static readonly TimeSpan ResponseMax = TimeSpan.FromSeconds(10);

    public string Url => url;

    public string Key => key;

    /// <summary>Returns the name by which the node knows this process; null for none.</summary>
    public Func<string?> NameProcess { get; set; } = static () => null;

    /// <summary>Opens a connection to the node; null to connect to <see cref="Url"/>.</summary>
    public Func<CancellationToken, ValueTask<Stream>>? Connect { get; init; }

    /// <summary>Creates a handler that sends each request to the node, whatever its address is.</summary>
    public SocketsHttpHandler CreateHandler() => new()
    {
        UseProxy = false,
        AllowAutoRedirect = false,
        UseCookies = false,
        ActivityHeadersPropagator = null,
        ConnectCallback = Connect is { } connect ? (_, token) => connect(token) : null,
    };

    /// <summary>Opens a connection, and sends nothing.</summary>
    /// <returns>Null if that succeeds, or else the reason.</returns>
    public async Task<string?> FindObstacleAsync(CancellationToken token)
    {
        try
        {
            var connection = await Connect!(token).ConfigureAwait(false);
            await connection.DisposeAsync().ConfigureAwait(false);
            return null;
        }
        catch (Exception error) when (error is IOException or SocketException)
        {
            return $"Another instance has locked the directory, but its node cannot be reached. {error.Message}";
        }
    }

    /// <summary>Returns null if the node serves every kind of request, or else its response.</summary>
    public async Task<string?> FindProblemAsync(CancellationToken token)
    {
        foreach (var path in ProbedPaths)
        {
            var (isSuccess, text) = await GetAsync(path, token).ConfigureAwait(false);
            if (!isSuccess)
            {
                return text;
            }
        }

        return null;
    }

    /// <summary>Returns the body of the response, or why there is none.</summary>
    public async Task<(bool IsSuccess, string Text)> GetAsync(string path, CancellationToken token)
    {
        using var http = new HttpClient(CreateHandler()) { Timeout = ResponseMax };
        using var request = new HttpRequestMessage(HttpMethod.Get, url + path);
        request.Headers.Authorization = new("Bearer", key);
        try
        {
            using var response = await http.SendAsync(request, token).ConfigureAwait(false);
            var body = await response.Content.ReadAsStringAsync(token).ConfigureAwait(false);
            return (response.IsSuccessStatusCode, body);
        }
        catch (Exception error) when (!token.IsCancellationRequested
            && error is HttpRequestException or SocketException or OperationCanceledException)
        {
            return (false, $"The node does not respond: {error.Message}");
        }
    }
}
