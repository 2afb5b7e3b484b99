using System.Net;
using System.Text;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Delivery;
using TimeMachine.Grains.Delivery.Http;
using TimeMachine.Grains.Hosting;
using TimeMachine.Grains.Sealing;

namespace TimeMachine.Testing.Node;

/// <summary>Builds webhooks with the product's code, passes them to the test's recipient, and records them.</summary>
internal sealed class RecordingSender(RouteSeal seal, TimeProvider time) : IRouteSender
{
    /// <summary>The first part of each <c>webhook-id</c>.</summary>
    public const string Cluster = "test";

    private readonly RequestWriter _writer = new(Cluster, time);

    public Func<HttpRequestMessage, CancellationToken, Task<HttpResponseMessage>> Recipient { get; set; } =
        static (_, _) => Task.FromResult(new HttpResponseMessage(HttpStatusCode.NoContent));

    public DeliveryLog Log { get; } = new();

    /// <summary>Accepts every address, because nothing is sent to it.</summary>
    public Task<TargetCheck> CheckAsync(string url, string database, CancellationToken token) =>
        Task.FromResult(new TargetCheck());

    /// <summary>Sends the test request of a route.</summary>
    public void Send(in SendRequest attempt, IAttemptLink link)
    {
        var request = attempt;
        _ = Task.Run(async () => link.OnEnded(await SendAsync(request, CancellationToken.None).ConfigureAwait(false)));
    }

    public async Task<AttemptResult> SendAsync(SendRequest attempt, CancellationToken cancellationToken)
    {
        var link = new AllowedLink();
        var report = new AttemptReport(attempt, link, time);
        report.Start();
        await report.MayWriteAsync().ConfigureAwait(false);
        using var request = RequestOf(attempt, report.TraceHeader);
        var delivery = DeliveryOf(attempt, request);
        try
        {
            using var response = await Recipient(request, cancellationToken).ConfigureAwait(false);
            var retryAfter = response.Headers.NonValidated.TryGetValues("Retry-After", out var text) ? $"{text}" : "";
            var kept = report.KeepsResponse((int)response.StatusCode) ? new BodyStart() : null;
            kept?.Add(await response.Content.ReadAsByteArrayAsync(cancellationToken).ConfigureAwait(false));
            report.EndByStatus((int)response.StatusCode, retryAfter, isOpen: false, kept?.ToText());
            Log.Add(delivery with { Status = (int)response.StatusCode });
        }
        catch (Exception error) when (error is not OutOfMemoryException && !cancellationToken.IsCancellationRequested)
        {
            report.EndByFault();
            Log.Add(delivery with { Exception = error });
        }

        return link.Result;
    }

    private HttpRequestMessage RequestOf(in SendRequest attempt, string trace)
    {
        var meta = attempt.Content.Meta;
        using var bytes = _writer.Write(attempt, new RouteTarget(seal.Open(attempt.Route)!, proxy: null), trace);
        var lines = Encoding.UTF8.GetString(bytes.Written.Span[..^meta.Length]).TrimEnd('\r', '\n').Split("\r\n");
        var request = new HttpRequestMessage(new HttpMethod(lines[0].Split(' ')[0]), attempt.Route.WebhookUrl)
        {
            Content = new ByteArrayContent(meta.ToArray()),
        };
        foreach (var header in lines.Skip(1).Select(static line => line.Split(": ", 2)))
        {
            _ = request.Headers.TryAddWithoutValidation(header[0], header[1])
                || request.Content.Headers.TryAddWithoutValidation(header[0], header[1]);
        }

        return request;
    }

    private Delivery DeliveryOf(in SendRequest attempt, HttpRequestMessage request) => new()
    {
        Database = attempt.Key.Database,
        Collection = attempt.Key.Collection,
        JobId = attempt.Key.Id,
        Route = attempt.Route.Key.Id,
        WebhookId = request.Headers.GetValues("webhook-id").Single(),
        Attempt = attempt.Attempt,
        TriggerTime = DateTimeOffset.FromUnixTimeMilliseconds(attempt.TriggerTime.Value),
        SentAt = time.GetUtcNow(),
        Meta = Encoding.UTF8.GetString(attempt.Content.Meta.Span),
    };

    /// <summary>The link of an attempt that the node has already allowed. It keeps the result.</summary>
    private sealed class AllowedLink : IAttemptLink
    {
        public AttemptResult Result { get; private set; }

        public Task<bool> MayWriteAsync() => Task.FromResult(true);

        public void OnEnded(AttemptResult result) => Result = result;

        public void OnClosed() => Invariant.Fail("no response stays open");
    }
}
