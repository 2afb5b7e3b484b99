using System.Diagnostics;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Reflection;
using System.Text;

namespace TimeMachine.Client;

/// <summary>Sends single tries to the nodes. <see cref="RestCall"/> decides about retries.</summary>
internal sealed class RestConnection : IDisposable
{
    private const int ResponseBytesMax = 128 * 1024 * 1024;

    private static readonly string UserAgent = "time-machine-client-dotnet/" + (typeof(RestConnection).Assembly
        .GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion.Split('+')[0] ?? "unknown");

    private readonly HttpClient _http;

    /// <summary>Creates no activities. It is null if the application has supplied the handler.</summary>
    private readonly HttpClient? _untracedHttp;

    private readonly TimeSpan _tryTimeout;
    private readonly TokenCache? _tokens;
    private readonly RequestError? _refusal;

    public RestConnection(TimeMachineOptions options)
    {
        (Time, RetryFor, _tryTimeout) = (options.RetryClock, options.RetryFor, options.TryTimeout);
        Gate = options.Gate;
        if (options.Refused is { } refused && options.Urls.Any(refused.Urls.Contains))
        {
            _refusal = new RequestError { Message = refused.Reason, IsFinal = true };
        }

        Nodes = new NodeAddresses(options.Urls, Time);
        Repeats = [.. options.Urls.Select(_ => new RepeatSlots(_tryTimeout, Time))];
        _tokens = options is { BearerToken: null, TokenProvider: { } provider } ? new TokenCache(provider, Time) : null;
        Gatherer = (options.Gather ?? options.Handler is null) ? new Gatherer(this, options.GatherClock) : null;
        _http = HttpOf(options.Handler ?? DefaultHandler(options, isTraced: true), options);
        _untracedHttp = options.Handler is null ? HttpOf(DefaultHandler(options, isTraced: false), options) : null;
    }

    public NodeAddresses Nodes { get; }

    /// <summary>The slots of each node.</summary>
    public IReadOnlyList<RepeatSlots> Repeats { get; }

    /// <summary>Null if gathering is turned off.</summary>
    public Gatherer? Gatherer { get; }

    /// <summary>Null without a local node.</summary>
    public StartGate? Gate { get; }

    public TimeProvider Time { get; }

    public TimeSpan RetryFor { get; }

    /// <summary>Sends a request to one node.</summary>
    /// <returns>Either a successful response or an error.</returns>
    public Task<(RestResponse? Response, RequestError? Error)> TryAsync(
        string url, RestRequest request, string? key, CancellationToken cancellationToken)
    {
        if (_refusal is not null)
        {
            return Task.FromResult<(RestResponse?, RequestError?)>((null, _refusal));
        }

        if (request.Send is { } send)
        {
            return send(request, key);
        }

        return _tokens is null
            ? SendAsync(url, request, key, accessToken: null, cancellationToken)
            : TryWithTokenAsync(_tokens, url, request, key, cancellationToken);
    }

    public void Dispose()
    {
        _tokens?.Dispose();
        _http.Dispose();
        _untracedHttp?.Dispose();
    }

    /// <summary>Returns a response if its status means success, or else its error.</summary>
    public static (RestResponse? Response, RequestError? Error) ResultOf(RestResponse got, TimeSpan? retryAfter) =>
        got.Status is >= 200 and < 300
            ? (got, null)
            : (null, ErrorOf(got) with { RetryAfter = retryAfter });

    private Task<(RestResponse? Response, RequestError? Error)> TryWithTokenAsync(
        TokenCache tokens, string url, RestRequest request, string? key, CancellationToken stop) =>
        new TokenTries(tokens, Time).TryAsync(token => SendAsync(url, request, key, token, stop), stop);

    private async Task<(RestResponse? Response, RequestError? Error)> SendAsync(
        string url, RestRequest request, string? key, string? accessToken, CancellationToken cancellationToken)
    {
        var limit = (request.TryTimeout ?? _tryTimeout) + request.ExtraTime;
        using var timeout = new CancellationTokenSource(limit, Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        using var message = MessageOf(url, request, key, accessToken);
        using var parent = request.IsUntraced && _untracedHttp is null ? StartUnsampled() : null;
        var http = (request.IsUntraced ? _untracedHttp : null) ?? _http;
        var completion = request.ReadBody is null && !request.HasLargeResponse
            ? HttpCompletionOption.ResponseContentRead
            : HttpCompletionOption.ResponseHeadersRead;
        try
        {
            using var response = await http.SendAsync(message, completion, either.Token).ConfigureAwait(false);
            if (request.OnLeads is not null && response.Headers.TryGetValues(Leaders.Header, out var leads))
            {
                request.OnLeads(leads.First());
            }

            limit = request.HasLargeResponse ? _tryTimeout : limit;
            var body = request.HasLargeResponse
                ? await ReadInOwnTimeAsync(request, response, cancellationToken).ConfigureAwait(false)
                : await ReadAsync(request, response, either.Token).ConfigureAwait(false);
            var got = new RestResponse((int)response.StatusCode, body, url)
            {
                IsOfChange = request.IsChange,
                Date = request.KeepsDate ? response.Headers.Date : null,
            };
            return ResultOf(got, RetryAfterOf(response));
        }
        catch (OperationCanceledException error) when (!cancellationToken.IsCancellationRequested)
        {
            // Without the timeout, the handler's own limit for connecting has ended the try.
            return (null, !timeout.IsCancellationRequested && error.InnerException is TimeoutException
                ? NoResponse(url, "no connection in time", error) with { MayHaveTakenEffect = false }
                : NoResponse(url, $"timed out after {limit.TotalSeconds} s", error));
        }
        catch (HttpRequestException error)
        {
            var isUnsent = error.HttpRequestError is HttpRequestError.NameResolutionError
                or HttpRequestError.ConnectionError or HttpRequestError.SecureConnectionError;
            return (null, NoResponse(url, error.GetBaseException().Message, error) with
            {
                MayHaveTakenEffect = !isUnsent,
            });
        }
        catch (SocketException error)
        {
            // HttpClient does not wrap this error if the connection is reset just after it was made.
            return (null, NoResponse(url, error.Message, error));
        }
        catch (IOException error) when (completion == HttpCompletionOption.ResponseHeadersRead)
        {
            return (null, NoResponse(url, error.GetBaseException().Message, error));
        }
    }

    /// <summary>Uses a new timer, because a timer of FakeTimeProvider must not be changed while it fires.</summary>
    private async ValueTask<string> ReadInOwnTimeAsync(
        RestRequest request, HttpResponseMessage response, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(_tryTimeout, Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        return await ReadAsync(request, response, either.Token).ConfigureAwait(false);
    }

    private static async ValueTask<string> ReadAsync(
        RestRequest request, HttpResponseMessage response, CancellationToken token)
    {
        if (response.IsSuccessStatusCode && request.ReadBody is { } read)
        {
            await read(response.Content, token).ConfigureAwait(false);
            return "";
        }

        await response.Content.LoadIntoBufferAsync(ResponseBytesMax, token).ConfigureAwait(false);
        return Encoding.UTF8.GetString(await response.Content.ReadAsByteArrayAsync(token).ConfigureAwait(false));
    }

    private static HttpClient HttpOf(HttpMessageHandler handler, TimeMachineOptions options)
    {
        var http = new HttpClient(handler, disposeHandler: options.Handler is null)
        {
            Timeout = Timeout.InfiniteTimeSpan,
            MaxResponseContentBufferSize = ResponseBytesMax,
        };
        http.DefaultRequestHeaders.UserAgent.ParseAdd(UserAgent);
        if (options.BearerToken is { } token)
        {
            http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", token);
        }

        return http;
    }

    /// <summary>The usual samplers drop the children of a span that is not sampled.</summary>
    private static Activity StartUnsampled() => new Activity("untraced")
        .SetParentId(ActivityTraceId.CreateRandom(), ActivitySpanId.CreateRandom(), ActivityTraceFlags.None).Start();

    private static SocketsHttpHandler DefaultHandler(TimeMachineOptions options, bool isTraced) => new()
    {
        // Without a propagator, the handler creates no activities.
        ActivityHeadersPropagator = isTraced ? DistributedContextPropagator.Current : null,
        Proxy = ProxyChoice.Of(options.Proxy),
        AllowAutoRedirect = false,
        UseCookies = false,
        ConnectTimeout = TimeSpan.FromSeconds(3),

        // New connections look the host name up again.
        PooledConnectionLifetime = TimeSpan.FromMinutes(2),
    };

    private static HttpRequestMessage MessageOf(string url, RestRequest request, string? key, string? accessToken)
    {
        var message = new HttpRequestMessage(request.Method, url + request.Path);
        if (request.Json is { } json)
        {
            message.Content = new StringContent(json, Encoding.UTF8, "application/json");
        }
        else if (request.IsChange)
        {
            // .NET silently repeats a request without content if its connection closes. If that second connection were
            // refused, the change would look as if it had never been sent.
            message.Content = new ByteArrayContent([]);
        }

        var trace = request.Trace;
        Add("Accept", request.Accept);
        Add("Authorization", accessToken is null ? null : $"Bearer {accessToken}");
        Add("Idempotency-Key", key);
        Add("If-Match", request.Options?.IfVersion is { } version ? $"\"{version}\"" : null);
        Add("If-None-Match", request.Options is { IfAbsent: true } ? "*" : null);
        Add("traceparent", trace.Parent);
        Add("tracestate", trace.State);
        Add(Leaders.Header, request.OnLeads is null ? null : "?");
        Add("Time-Machine-Direct", !request.MayBeDirect ? null : request.IsUncertainRepeat ? "repeat" : "true");
        Add("Time-Machine-Path", RestPath.FragilePartOf(request.Path));
        Add("Time-Machine-Receipts", request.UsesReceipts ? "true" : null);
        Add("Time-Machine-User", request.User is { } user ? Uri.EscapeDataString(user) : null);
        Add("Time-Machine-Worker-Busy", request.IsOfBusyWorker ? "true" : null);
        Add("Time-Machine-Worker-Version", request.WorkerVersion);
        return message;

        void Add(string name, string? value)
        {
            if (value is null)
            {
                return;
            }

            if (value.Any(static character => character is < ' ' or > '~'))
            {
                throw new ArgumentException($"The header {name} may contain only printable ASCII characters.");
            }

            message.Headers.TryAddWithoutValidation(name, value);
        }
    }

    private static RequestError NoResponse(string url, string reason, Exception cause) =>
        new() { Message = $"{url} did not respond: {reason.TrimEnd('.')}.", MayHaveTakenEffect = true, Cause = cause };

    private static RequestError ErrorOf(RestResponse response)
    {
        var error = RequestError.Of(response.Status, ProblemOf(response.Body), response.Url);
        return error.Code is null ? error : error with { ProblemJson = response.Body };
    }

    private static Problem? ProblemOf(string body)
    {
        try
        {
            return JsonSerializer.Deserialize(body, ConnectionJson.Default.Problem);
        }
        catch (JsonException)
        {
            // The response is not from a node. The caller reports its status.
            return null;
        }
    }

    private TimeSpan? RetryAfterOf(HttpResponseMessage response) => response.Headers.RetryAfter is { } header
        ? header.Delta ?? header.Date - (response.Headers.Date ?? Time.GetUtcNow())
        : null;
}
