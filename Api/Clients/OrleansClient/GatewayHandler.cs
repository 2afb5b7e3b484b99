using System.Globalization;
using System.Net;
using System.Text.Json.Nodes;
using Microsoft.Extensions.DependencyInjection;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.OrleansClient;

/// <summary>Sends each HTTP request as one call of <see cref="IRestGrain"/>. It repeats nothing. Thread-safe.</summary>
/// <remarks>Orleans gives each new key of a grain its next gateway, and stays with that while it is connected. So each
/// address has a key, and takes the next one after a failure.</remarks>
internal sealed class GatewayHandler(IServiceProvider services) : HttpMessageHandler
{
    /// <summary>Limits the activations on a node.</summary>
    private const int KeyCount = 64;

    private const string TooOld =
        "The node is too old for job types and workers on an Orleans client. Upgrade all nodes to 0.6.0 or later.";

    private readonly int[] _keys = [.. Enumerable.Range(0, Urls.Count)];
    private int _newestKey = Urls.Count - 1;
    private CancellationTokenSource _gatewayLost = new();

    /// <summary>With several addresses, a failed request is repeated at once. Nothing connects to them.</summary>
    public static List<string> Urls { get; } =
        ["http://orleans-gateway-1.invalid", "http://orleans-gateway-2.invalid", "http://orleans-gateway-3.invalid"];

    /// <summary>Read at the first request, because the Orleans client needs this object for its construction.</summary>
    private IClusterClient Cluster => field ??= services.GetRequiredService<IClusterClient>();

    /// <summary>Orleans leaves the calls of a lost connection open, and does not say which they are. So all long polls
    /// end. Otherwise a worker would get no jobs for the rest of its wait.</summary>
    public void OnGatewayCountChanged(object? sender, GatewayCountChangedEventArgs change)
    {
        if (change.NumberOfConnectedGateways < change.PreviousNumberOfConnectedGateways)
        {
            Interlocked.Exchange(ref _gatewayLost, new()).CancelAsync().Ignore();
        }
    }

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var address = Urls.IndexOf(request.RequestUri!.GetLeftPart(UriPartial.Authority));
        var key = Volatile.Read(ref _keys[address]);
        if (FindGrain(key) is not { } grain)
        {
            return ResponseOf(new ErrorReply(ErrorCodes.PathNotFound, TooOld));
        }

        var message = await MessageOfAsync(request, cancellationToken).ConfigureAwait(false);
        HttpResponseMessage? response = null;
        try
        {
            var reply = await CallAsync(grain, message, cancellationToken).ConfigureAwait(false);
            response = reply.Error is { } error ? ResponseOf(error) : ResponseOf(reply);
            return response;
        }
        finally
        {
            if (response is null or { StatusCode: HttpStatusCode.ServiceUnavailable })
            {
                var next = (int)((uint)Interlocked.Increment(ref _newestKey) % KeyCount);
                Interlocked.CompareExchange(ref _keys[address], next, key);
            }
        }
    }

    protected override void Dispose(bool disposing)
    {
        _gatewayLost.Dispose();
        base.Dispose(disposing);
    }

    private static bool IsLongPoll(RestMessage message) =>
        message.Target.StartsWith("/watch/", StringComparison.Ordinal)
        || message.Target.Split('/') is ["", "route", _, _, "pull"];

    private static async Task<RestMessage> MessageOfAsync(HttpRequestMessage request, CancellationToken token)
    {
        var headers = request.Headers.NonValidated.ToDictionary(static one => one.Key, static one => $"{one.Value}");
        if (request.Content?.Headers.ContentType is { } type)
        {
            headers["Content-Type"] = type.ToString();
        }

        var body = request.Content is null
            ? []
            : await request.Content.ReadAsByteArrayAsync(token).ConfigureAwait(false);
        return new RestMessage(request.Method.Method, request.RequestUri!.PathAndQuery, headers, body);
    }

    private static HttpResponseMessage ResponseOf(RestReply reply)
    {
        var response = new HttpResponseMessage((HttpStatusCode)reply.Status)
        {
            Content = new ByteArrayContent(reply.Body),
        };
        foreach (var (name, value) in reply.Headers)
        {
            if (!response.Headers.TryAddWithoutValidation(name, value))
            {
                response.Content.Headers.TryAddWithoutValidation(name, value);
            }
        }

        return response;
    }

    private static HttpResponseMessage ResponseOf(ErrorReply error) =>
        new((HttpStatusCode)ErrorMessages.StatusOf(error.Code))
        {
            Content = new StringContent(new JsonObject { ["error"] = error.Message, ["code"] = error.Code }.ToString()),
        };

    /// <returns>Null if the cluster does not have the grain.</returns>
    /// <exception cref="HttpRequestException">The client has not connected yet, so it knows no grain.</exception>
    private IRestGrain? FindGrain(int key)
    {
        var grains = Cluster;
        var isConnected = false;
        try
        {
            // Each release has this grain.
            grains.Cluster();
            isConnected = true;
            return grains.GetGrain<IRestGrain>(key.ToString(CultureInfo.InvariantCulture));
        }
        catch (ArgumentException)
        {
            return isConnected
                ? null
                : throw new HttpRequestException(HttpRequestError.ConnectionError, "Orleans has not connected yet.");
        }
    }

    private async Task<RestReply> CallAsync(IRestGrain grain, RestMessage message, CancellationToken token)
    {
        var lost = IsLongPoll(message) ? Volatile.Read(ref _gatewayLost).Token : CancellationToken.None;
        using var end = CancellationTokenSource.CreateLinkedTokenSource(token, lost);
        try
        {
            return await grain.SendAsync(message, end.Token).WaitAsync(end.Token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (lost.IsCancellationRequested && !token.IsCancellationRequested)
        {
            throw new HttpRequestException(HttpRequestError.ResponseEnded, "The connection to a gateway was lost.");
        }
        catch (TypeLoadException)
        {
            // During an upgrade, the cluster has the grain, but this gateway cannot read the call. Another one may.
            throw new HttpRequestException(HttpRequestError.ConnectionError, TooOld);
        }
        catch (Exception error) when (!token.IsCancellationRequested)
        {
            var kind = GrainErrors.IsUnsent(error) ? HttpRequestError.ConnectionError : HttpRequestError.Unknown;
            throw new HttpRequestException(kind, error.Message, error);
        }
    }
}
