using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;

namespace TimeMachine.Chaos.Workers;

/// <summary>A reverse proxy on loopback in front of one node. It injects the faults that its owner chooses.</summary>
internal sealed class FaultProxy : IAsyncDisposable
{
    private static readonly string[] OwnHeaders = ["Host", "Connection", "Content-Length", "Content-Type"];
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly CancellationTokenSource _ending = new();
    private readonly WebApplication _server;
    private readonly string _nodeUrl;
    private readonly Func<ProxiedRequest, Task<Fault?>> _choose;

    private FaultProxy(string nodeUrl, Func<ProxiedRequest, Task<Fault?>> choose)
    {
        _nodeUrl = nodeUrl;
        _choose = choose;
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Services.AddSingleton<IHostLifetime, NoSignals>();
        _server = builder.Build();
        _server.Run(ServeAsync);
    }

    public string Url => _server.Urls.Single();

    /// <param name="nodeUrl">The node's address.</param>
    /// <param name="choose">Returns the fault of a request, or null. It runs on any thread.</param>
    public static async Task<FaultProxy> StartAsync(string nodeUrl, Func<ProxiedRequest, Task<Fault?>> choose)
    {
        var proxy = new FaultProxy(nodeUrl, choose);
        await proxy._server.StartAsync();
        return proxy;
    }

    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await _server.StopAsync();
        await _server.DisposeAsync();
        _http.Dispose();
        _ending.Dispose();
    }

    private async Task ServeAsync(HttpContext context)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted, _ending.Token);
        using var reader = new StreamReader(context.Request.Body);
        var body = await reader.ReadToEndAsync(ended.Token);
        var request = new ProxiedRequest(
            context.Request.Path.Value!.Split('/')[^1],
            body.Length == 0 ? [] : JsonNode.Parse(body)!.AsObject(),
            context.Connection.Id,
            $"{context.Request.Headers.UserAgent}")
        {
            BodyBytes = Encoding.UTF8.GetByteCount(body),
            OffersReceipts = context.Request.Headers["Time-Machine-Receipts"] == "true",
        };
        try
        {
            request.Fault = await _choose(request);
            await RespondAsync(context, request, body, ended.Token);
        }
        catch (Exception error) when (error is HttpRequestException or SocketException or OperationCanceledException)
        {
            // The node is down, or the worker has given up.
            context.Abort();
        }
        finally
        {
            request.HasEnded = true;
        }
    }

    private async Task RespondAsync(HttpContext context, ProxiedRequest request, string body, CancellationToken token)
    {
        switch (request.Fault)
        {
            case Fault.Page page:
                await WriteAsync(context.Response, page, isCut: false, token);
                break;
            case Fault.Close:
                context.Abort();
                break;
            case Fault.Silence:
                await Task.Delay(Timeout.Infinite, token);
                break;
            default:
                var response = await ForwardAsync(context.Request, body, request.Fault, token);
                request.Response = response.Body;
                await WriteAsync(context.Response, response, isCut: request.Fault is Fault.Cut, token);
                break;
        }
    }

    private async Task<Fault.Page> ForwardAsync(HttpRequest request, string body, Fault? fault, CancellationToken token)
    {
        using var message = new HttpRequestMessage(new HttpMethod(request.Method), _nodeUrl + request.Path);
        message.Content = new StringContent(body, Encoding.UTF8, "application/json");
        foreach (var (name, value) in request.Headers.ExceptBy(OwnHeaders, static header => header.Key))
        {
            message.Headers.TryAddWithoutValidation(name, $"{value}");
        }

        if (fault is Fault.NoKey)
        {
            message.Headers.Authorization = null;
        }

        using var response = await _http.SendAsync(message, token);
        var text = await response.Content.ReadAsStringAsync(token);
        return new Fault.Page((int)response.StatusCode, $"{response.Content.Headers.ContentType}", text);
    }

    /// <summary>Kestrel closes the connection after a body that is shorter than its announced length.</summary>
    private static async Task WriteAsync(HttpResponse response, Fault.Page page, bool isCut, CancellationToken token)
    {
        var bytes = Encoding.UTF8.GetBytes(page.Body);
        response.StatusCode = page.Status;
        response.ContentType = page.ContentType;
        response.ContentLength = bytes.Length;
        await response.Body.WriteAsync(bytes.AsMemory(0, isCut ? bytes.Length / 2 : bytes.Length), token);
    }

    /// <summary>The default lifetime would keep Ctrl+C from ending this process.</summary>
    private sealed class NoSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
