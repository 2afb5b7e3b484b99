using Microsoft.Extensions.Time.Testing;

namespace TimeMachine.Clients.Tests.Client;

/// <summary>Nodes that give prepared responses, and a clock on which each pause ends at once.</summary>
internal sealed class ScriptedNodes(params Func<HttpResponseMessage>[] script) : HttpMessageHandler
{
    public const string Change = """{"id":"a","version":1,"state":"scheduled","trigger_time":1,"created":true}""";

    public FakeTimeProvider Time { get; } = new SkippingTime();

    public List<SeenRequest> Seen { get; } = [];

    public static Func<HttpResponseMessage> Responds(int status, string body, int? retryAfterSeconds = null) => () =>
    {
        var response = new HttpResponseMessage((HttpStatusCode)status) { Content = new StringContent(body) };
        response.Headers.RetryAfter = retryAfterSeconds is { } seconds ? new(TimeSpan.FromSeconds(seconds)) : null;
        return response;
    };

    public static Func<HttpResponseMessage> Refuses(int status, string code, int? retryAfterSeconds = null) =>
        Responds(status, $$"""{"error":"No.","code":"{{code}}"}""", retryAfterSeconds);

    public static HttpResponseMessage IsDown() => throw new HttpRequestException(HttpRequestError.ConnectionError);

    public static HttpResponseMessage Breaks() => throw new HttpRequestException(HttpRequestError.ResponseEnded);

    public TimeMachineClient Connect(int retryForSeconds = 30) => new(new TimeMachineOptions
    {
        Urls = { "http://a", "http://b/proxy/" },
        ApiKey = "Authorization: Bearer the-key\n",
        Handler = this,
        Gather = true,
        RetryClock = Time,
        RetryFor = TimeSpan.FromSeconds(retryForSeconds),
        TryTimeout = SkippingTime.Timeouts,
    });

    /// <summary>The last response of the script is repeated.</summary>
    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var headers = request.Headers.ToDictionary(header => header.Key, header => string.Join(' ', header.Value));
        var body = request.Content is null ? null : await request.Content.ReadAsStringAsync(cancellationToken);
        Seen.Add(new SeenRequest(request.RequestUri!, headers, body, (Time.GetUtcNow() - Time.Start).TotalSeconds));
        return script[Math.Min(Seen.Count, script.Length) - 1]();
    }

    private sealed class SkippingTime : FakeTimeProvider
    {
        /// <summary>Timers of this length are timeouts, which are not skipped.</summary>
        public static readonly TimeSpan Timeouts = TimeSpan.FromHours(1);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            var timer = base.CreateTimer(callback, state, dueTime, period);
            Advance(dueTime < Timeouts ? dueTime : TimeSpan.Zero);
            return timer;
        }
    }
}

internal sealed record SeenRequest(Uri Url, Dictionary<string, string> Headers, string? Body, double AtSeconds);
