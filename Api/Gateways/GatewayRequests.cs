using Microsoft.AspNetCore.Http.Features;
using TimeMachine.Api.Access;
using TimeMachine.Api.Connections;
using TimeMachine.Api.Endpoints;
using TimeMachine.Api.Http;

namespace TimeMachine.Api.Gateways;

/// <summary>Runs the requests that Orleans clients send through <see cref="IRestGrain"/>. They take the same path as
/// those of the HTTP port, with the same scopes, limits, memory budgets, audit log and metrics.</summary>
public sealed class GatewayRequests : IRestCalls
{
    private readonly IServiceProvider _services;
    private readonly TimeProvider _clock;

    /// <summary>Most nodes never get such a request, and must not pay for a second router.</summary>
    private readonly Lazy<RequestDelegate> _pipeline;

    private Action<IEndpointRouteBuilder> _map = static routes => routes.MapTimeMachine();

    private GatewayRequests(IServiceProvider services)
    {
        _services = services;
        _clock = services.GetRequiredService<TimeProvider>();
        _pipeline = new(BuildPipeline);
    }

    /// <summary>Adds the service to a node that has called <see cref="TimeMachineApi.AddTimeMachineApi"/>.</summary>
    public static void AddTo(IServiceCollection services) => services
        .AddSingleton(static provider => new GatewayRequests(provider))
        .AddSingleton<IRestCalls>(static provider => provider.GetRequiredService<GatewayRequests>());

    /// <summary>Uses the operations that the HTTP port has mapped, so that each exists only once.</summary>
    public void ShareOperationsOf(IEndpointRouteBuilder port) =>
        _map = routes => port.DataSources.ToList().ForEach(routes.DataSources.Add);

    async Task<RestReply> IRestCalls.SendAsync(RestMessage request, CancellationToken cancellationToken)
    {
        if (ClientKey.OfCurrentCall is not { } key)
        {
            return new RestReply { Error = Refusals.Of(ErrorCodes.Unauthorized) };
        }

        if (!IsWellFormed(request))
        {
            return new RestReply { Error = InvalidField.Because("request", "must be valid HTTP, within its limits") };
        }

        using var aborted = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var http = ContextOf(request);
        await using var body = new BufferedBody(http.Response, aborted);
        http.Features.Set(key);
        http.RequestAborted = aborted.Token;
        http.Response.Body = body;
        await _pipeline.Value(http);
        await http.Response.CompleteAsync();
        http.Response.GetTypedHeaders().Date = _clock.GetUtcNow();
        return new RestReply
        {
            Status = http.Response.StatusCode,
            Headers = http.Response.Headers.ToDictionary(static one => one.Key, static one => one.Value.ToString()),
            Body = body.ToArray(),
        };
    }

    /// <summary>The operations rely on these checks of Kestrel.</summary>
    private static bool IsWellFormed(RestMessage? request) =>
        request is { Method: not null, Target: ['/', ..], Headers: not null, Body: not null }
        && request.Method.Length + request.Target.Length <= ConnectionMemory.RequestLineBytesMax
        && IsPrintable(request.Method) && IsPrintable(request.Target)
        && request.Headers.All(static one => IsPrintable(one.Key) && IsPrintable(one.Value))
        && request.Headers.Sum(static one => one.Key.Length + one.Value.Length) <= ConnectionMemory.HeaderBytesMax;

    private static bool IsPrintable(string? text) =>
        text is not null && !text.AsSpan().ContainsAnyExceptInRange(' ', '~');

    /// <summary>The port's other endpoints, such as the metrics, are protected only by its address.</summary>
    private static bool IsServed(HttpContext http) =>
        http.GetEndpoint()?.Metadata.GetMetadata<Operation>() is not null
        || http.Request.Path.Value!.StartsWith(ErrorPage.PathPrefix, StringComparison.Ordinal);

    private DefaultHttpContext ContextOf(RestMessage request)
    {
        var http = new DefaultHttpContext { RequestServices = _services };
        var line = http.Features.GetRequiredFeature<IHttpRequestFeature>();
        line.Method = request.Method;
        line.RawTarget = request.Target;

        // The path stays encoded: RawPathPolicy matches each path with an escape by its raw form.
        line.Path = request.Target.Split('?', 2)[0];
        line.QueryString = request.Target[line.Path.Length..];
        foreach (var (name, value) in request.Headers)
        {
            line.Headers[name] = value;
        }

        line.Headers.ContentLength = request.Body.Length;
        line.Body = new MemoryStream(request.Body, writable: false);
        return http;
    }

    private RequestDelegate BuildPipeline()
    {
        var unmatched = _services.GetRequiredService<UnmatchedRequests>();
        return new ApplicationBuilder(_services)
            .UseRouting()
            .Use(next => http => IsServed(http) ? next(http) : unmatched.RefuseAsync(http))
            .UseEndpoints(_map)
            .Build();
    }

    /// <summary>A grain has one reply. So a stream of events ends at its first flush, and its client resumes it.
    /// </summary>
    private sealed class BufferedBody(HttpResponse response, CancellationTokenSource aborted) : MemoryStream
    {
        public override Task FlushAsync(CancellationToken cancellationToken) =>
            response.ContentType == MediaType.Events ? aborted.CancelAsync() : Task.CompletedTask;
    }
}
