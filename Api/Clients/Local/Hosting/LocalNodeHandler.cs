namespace TimeMachine.Local;

/// <summary>Sends the client's requests to the local node, whichever instance runs it at the moment.
/// </summary>
internal sealed class LocalNodeHandler(Func<NodeStatus> start) : DelegatingHandler(CreateConnections(start))
{
    /// <summary>The address in the client's settings and in its errors. Nothing connects to it.</summary>
    public const string Url = "http://local-node";

    /// <summary>After this time, the request fails as unsent, and the client repeats it.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(3);

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var status = start();
        var access = status.Access ?? await WaitAsync(status, cancellationToken).ConfigureAwait(false);

        // The path keeps the escapes that the client has chosen.
        request.RequestUri = new Uri(access.Url + request.RequestUri!.OriginalString[Url.Length..]);
        request.Headers.Authorization = new("Bearer", access.Key);
        var path = request.RequestUri.AbsolutePath;
        var declares = path.StartsWith("/application/", StringComparison.Ordinal);
        if ((declares || path.EndsWith("/extend", StringComparison.Ordinal)) && access.NameProcess() is { } process)
        {
            request.Headers.Add("Time-Machine-Worker-Process", process);
        }

        if (declares && !status.HasMetOthers)
        {
            request.Headers.Add("Time-Machine-Directory-Was-Free", "true");
        }

        return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
    }

    private static SocketsHttpHandler CreateConnections(Func<NodeStatus> start) => new()
    {
        UseProxy = false,
        AllowAutoRedirect = false,
        UseCookies = false,
        ConnectCallback = (_, token) => start().Access?.Connect!(token) ?? throw new IOException(start().Problem),
    };

    private static async Task<NodeAccess> WaitAsync(NodeStatus status, CancellationToken token)
    {
        try
        {
            return await status.WaitAsync(WaitMax, token).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            throw new HttpRequestException(HttpRequestError.ConnectionError, status.Problem);
        }
    }
}
