using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using System.Threading.Channels;
using Microsoft.Extensions.Time.Testing;

namespace TimeMachine.Clients.Tests.Client;

/// <summary>Nodes that keep each request of a worker open until the test responds.</summary>
internal sealed class AnsweredNodes : HttpMessageHandler
{
    /// <summary>Ends a test that would otherwise hang.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromMinutes(1);

    private readonly ConcurrentDictionary<string, Channel<OpenRequest>> _open = new();
    private readonly TaskCompletionSource<object> _lastPull = new();

    public WorkerClock Time { get; } = new();

    /// <summary>The request that <see cref="NextAsync"/> has returned last.</summary>
    public OpenRequest Last { get; private set; } = null!;

    public async Task<OpenRequest> NextAsync(string action)
    {
        Last = await RequestsOf(action).Reader.ReadAsync().AsTask().WaitAsync(Patience);
        return Last;
    }

    /// <summary>Ends all open and later pulls without jobs.</summary>
    public void EndPulls() => _lastPull.SetResult(new { jobs = Array.Empty<int>() });

    protected override async Task<HttpResponseMessage> SendAsync(
        HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (request.Method == HttpMethod.Get)
        {
            // A health check counts the dead jobs.
            var none = JsonContent.Create(new { total = 0, states = new { }, exact = true });
            return new HttpResponseMessage { Content = none };
        }

        var body = (await request.Content!.ReadFromJsonAsync<JsonNode>(cancellationToken))!;
        var open = new OpenRequest(request.RequestUri!.Host, request.Headers.Contains("Time-Machine-Receipts"), body)
        {
            Version = request.Headers.TryGetValues("Time-Machine-Worker-Version", out var all) ? all.Single() : null,
        };
        var action = request.RequestUri.Segments[^1];
        RequestsOf(action).Writer.TryWrite(open);
        var response = action == "pull" ? Task.WhenAny(open.Response, _lastPull.Task).Unwrap() : open.Response;
        var content = await response.WaitAsync(cancellationToken);
        return content as HttpResponseMessage ?? new HttpResponseMessage { Content = JsonContent.Create(content) };
    }

    private Channel<OpenRequest> RequestsOf(string action) =>
        _open.GetOrAdd(action, static _ => Channel.CreateUnbounded<OpenRequest>());

    /// <summary>Time limits follow the test. The worker's short pauses end by themselves.</summary>
    internal sealed class WorkerClock : FakeTimeProvider
    {
        private static readonly TimeSpan PauseMax = TimeSpan.FromMilliseconds(250);
        private readonly ConcurrentBag<TimeSpan> _shortened = [];
        private long _skippedTicks;

        /// <summary>The length of each timer so far.</summary>
        public ConcurrentBag<TimeSpan> TimerLengths { get; } = [];

        /// <summary>Makes the later timers of this length end at once.</summary>
        public void Shorten(TimeSpan length) => _shortened.Add(length);

        /// <summary>Moves the time without firing any timer.</summary>
        public void Skip(TimeSpan time) => Interlocked.Add(ref _skippedTicks, time.Ticks);

        public override long GetTimestamp() => base.GetTimestamp() + Interlocked.Read(ref _skippedTicks);

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            TimerLengths.Add(dueTime);
            dueTime = _shortened.Contains(dueTime) ? TimeSpan.Zero : dueTime;
            return dueTime >= TimeSpan.Zero && dueTime <= PauseMax
                ? System.CreateTimer(callback, state, dueTime, period)
                : base.CreateTimer(callback, state, dueTime, period);
        }
    }
}

internal sealed record OpenRequest(string Host, bool UsesReceipts, JsonNode Body)
{
    private readonly TaskCompletionSource<object> _response = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public string? Version { get; init; }

    public Task<object> Response => _response.Task;

    public void Respond(object body) => _response.SetResult(body);

    public void Fail(int status, string body) =>
        Respond(new HttpResponseMessage((HttpStatusCode)status) { Content = new StringContent(body) });
}
