using System.Net.Sockets;
using System.Text;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Http;
using TimeMachine.AspNetCore;

namespace TimeMachine.Cli.Local;

/// <summary>Prints one line for each webhook, and accepts it or passes it on.</summary>
/// <param name="session">The running command.</param>
/// <param name="verifier">Null if signatures are not checked.</param>
/// <param name="forward">Null if the webhooks are not passed on.</param>
/// <param name="log">A file that gets the lines too; or null.</param>
internal sealed class WebhookPrinter(Session session, WebhookVerifier? verifier, Uri? forward, string? log)
    : IDisposable
{
    private const int BodyCharactersMax = 200;

    /// <summary>A node keeps no more of a failed response.</summary>
    private const int ReasonBytesMax = 1_024;

    private static readonly string[] OfConnection = ["Host", "Connection", "Content-Length", "Transfer-Encoding"];
    private readonly Lock _gate = new();
    private readonly HttpClient _http =
        new(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false, Proxy = ProxyChoice.Of(null) });

    public void Announce(string url)
    {
        var text = $"listening on {url}";
        AppendToLog(text);
        var command = ShellCommand.Of($"tm route set DATABASE ROUTE --webhook-url {url}");
        session.Note(log is null ? $"{text}\nTo send jobs here: {command}" : null);
    }

    public async Task HandleAsync(HttpContext http)
    {
        var arrivedMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        using var buffer = new MemoryStream();
        await http.Request.Body.CopyToAsync(buffer, http.RequestAborted);
        var webhook = Describe(http.Request.Headers, buffer.ToArray(), arrivedMs);
        http.Response.StatusCode = StatusCodes.Status204NoContent;
        byte[] reason = [];
        if (forward is not null)
        {
            (webhook["forwarded"], reason) = await ForwardAsync(http, buffer.ToArray());
        }

        Print(webhook, reason);
        if (reason.Length > 0)
        {
            (http.Response.ContentType, http.Response.ContentLength) = ("text/plain; charset=utf-8", reason.Length);
            await http.Response.Body.WriteAsync(reason, http.RequestAborted);
        }
    }

    public void Dispose() => _http.Dispose();

    private void Print(JsonObject webhook, byte[] reason)
    {
        if (Encoding.UTF8.GetString(reason) is { Length: > 0 } message && message != (string?)webhook["forwarded"])
        {
            webhook["message"] = message;
        }

        lock (_gate)
        {
            AppendToLog(LineOf(webhook, mayCut: true));
            try
            {
                session.Output.WriteResult(
                    LineOf(webhook, mayCut: session.Terminal.Width is not null), Output.ElementOf(webhook));
            }
            catch (IOException) when (log is not null)
            {
                // The terminal was closed. The log has the line.
                return;
            }
        }
    }

    private JsonObject Describe(IHeaderDictionary headers, byte[] body, long arrivedMs) => new()
    {
        ["db"] = NameIn(headers, "Database"),
        ["collection"] = NameIn(headers, "Collection"),
        ["id"] = NameIn(headers, "Job"),
        ["webhook_id"] = headers["webhook-id"].ToString(),
        ["attempt"] = NumberIn(headers, "Attempt"),
        ["lateness_ms"] = arrivedMs - NumberIn(headers, "Trigger-Time"),
        ["signature"] = verifier?.Verify(headers, body) switch
        {
            SignatureCheck.Valid => "valid",
            SignatureCheck.Invalid => "INVALID",
            SignatureCheck.Expired => "too old",
            _ => headers.ContainsKey("webhook-signature") ? "not checked" : "missing",
        },
        ["body"] = Encoding.UTF8.GetString(body),
    };

    private static string LineOf(JsonObject webhook, bool mayCut)
    {
        var body = (string)webhook["body"]!;
        var isCut = mayCut && body.Length > BodyCharactersMax;
        string?[] parts =
        [
            $"webhook: job {webhook["db"]}/{webhook["collection"]}/{webhook["id"]}",
            (long?)webhook["attempt"] is > 1 and var attempt ? $"attempt {attempt}" : null,
            webhook["lateness_ms"] is { } late ? $"{late} ms late" : null,
            $"signature {webhook["signature"]}",
            webhook["forwarded"] is { } result ? $"forwarded: {result}" : null,
            webhook["message"] is { } message ? $"reason {message}" : null,
            $"body {(isCut ? body[..BodyCharactersMax] + "..." : body)}",
        ];
        return Output.Printable(string.Join(", ", parts.OfType<string>()));
    }

    /// <summary>Sends the request on, and copies the response's status and <c>Retry-After</c>.</summary>
    /// <returns>The status or why there is none, and the reason of a failure.</returns>
    private async Task<(string Result, byte[] Reason)> ForwardAsync(HttpContext http, byte[] body)
    {
        using var request = new HttpRequestMessage(new HttpMethod(http.Request.Method), forward);
        request.Content = new ByteArrayContent(body);
        foreach (var (name, values) in http.Request.Headers.ExceptBy(OfConnection, static header => header.Key))
        {
            _ = request.Headers.TryAddWithoutValidation(name, [.. values])
                || request.Content.Headers.TryAddWithoutValidation(name, [.. values]);
        }

        try
        {
            using var response = await _http.SendAsync(request, http.RequestAborted);
            http.Response.StatusCode = (int)response.StatusCode;
            http.Response.Headers.RetryAfter = response.Headers.RetryAfter?.ToString();
            var reason = response.IsSuccessStatusCode ? [] : await response.Content.ReadAsByteArrayAsync();
            return ($"{http.Response.StatusCode}", [.. reason.Take(ReasonBytesMax)]);
        }
        catch (Exception error) when (error is HttpRequestException or SocketException or OperationCanceledException)
        {
            http.Response.StatusCode = StatusCodes.Status502BadGateway;
            var cause = error is OperationCanceledException ? "no response in time" : error.Message;
            return (cause, Encoding.UTF8.GetBytes(cause));
        }
    }

    private void AppendToLog(string line)
    {
        if (log is not null)
        {
            File.AppendAllLines(log, [line]);
        }
    }

    private static string NameIn(IHeaderDictionary headers, string name) =>
        Uri.UnescapeDataString(headers["Time-Machine-" + name].ToString());

    private static long? NumberIn(IHeaderDictionary headers, string name) =>
        long.TryParse(headers["Time-Machine-" + name], CultureInfo.InvariantCulture, out var number) ? number : null;
}
