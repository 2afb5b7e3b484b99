namespace TimeMachine.Silo.Tests.Cli;

/// <summary>Lets another operator act just before each change of a route reaches the cluster.</summary>
internal sealed class BeforeRouteChange(Func<Task> act) : DelegatingHandler(new SocketsHttpHandler())
{
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken token)
    {
        var isOfRoute = request.RequestUri!.AbsolutePath.StartsWith("/route/", StringComparison.Ordinal);
        if (isOfRoute && request.Method != HttpMethod.Get)
        {
            await act();
        }

        return await base.SendAsync(request, token);
    }
}
