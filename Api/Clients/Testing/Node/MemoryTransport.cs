using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Routing;

namespace TimeMachine.Testing.Node;

/// <summary>Passes requests to the REST operations without a socket. A job takes two requests, and each would wake
/// several threads in turn.</summary>
internal sealed class MemoryTransport(IEndpointRouteBuilder port) : HttpMessageHandler
{
    private readonly Lazy<RequestDelegate> _pipeline = new(() =>
        new ApplicationBuilder(port.ServiceProvider)
            .UseRouting()
            .UseEndpoints(routes => port.DataSources.ToList().ForEach(routes.DataSources.Add))
            .Build());

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // A handler that blocks must not run on the thread of the test.
        var body = await request.Content!.ReadAsByteArrayAsync(cancellationToken)
            .ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        var http = ContextOf(request, body);
        using var reply = new MemoryStream();
        http.RequestAborted = cancellationToken;
        http.Response.Body = reply;
        await _pipeline.Value(http).ConfigureAwait(false);
        await http.Response.CompleteAsync().ConfigureAwait(false);
        return new((HttpStatusCode)http.Response.StatusCode) { Content = new ByteArrayContent(reply.ToArray()) };
    }

    private DefaultHttpContext ContextOf(HttpRequestMessage request, byte[] body)
    {
        var http = new DefaultHttpContext { RequestServices = port.ServiceProvider };
        var line = http.Features.GetRequiredFeature<IHttpRequestFeature>();
        line.Method = request.Method.Method;
        line.RawTarget = line.Path = request.RequestUri!.AbsolutePath;
        foreach (var (name, value) in request.Headers.NonValidated.Concat(request.Content!.Headers.NonValidated))
        {
            line.Headers[name] = value.ToString();
        }

        line.Headers.Host = request.RequestUri.Authority;
        line.Headers.ContentLength = body.Length;
        line.Body = new MemoryStream(body, writable: false);
        return http;
    }
}
