using System.Buffers;
using System.Diagnostics;
using System.Globalization;
using System.Text;
using System.Text.Json;
using System.Text.Unicode;
using Microsoft.Extensions.Logging;

namespace TimeMachine.AspNetCore;

/// <summary>Handles webhooks. A job that this application cannot handle gets a status that makes the cluster try again,
/// because the next deployment may be able to.</summary>
internal sealed partial class WebhookEndpoint(
    WebhookVerifier verifier, JobTypes types, bool reportsExceptions, ILogger<WebhookEndpoint> log)
{
    private const int BodyBytesMax = 256 * 1024;
    private const int ReasonBytesMax = 1_024;

    private static readonly JobResult InProgress =
        JobResult.RetryAfter(TimeSpan.FromSeconds(5)).Because("An earlier attempt of this job is still running.");

    private readonly MemoryWebhookStore _memory = new();

    public async Task HandleAsync(HttpContext http)
    {
        if (await ReadBodyAsync(http).ConfigureAwait(false) is not { } body)
        {
            http.Response.StatusCode = StatusCodes.Status413PayloadTooLarge;
            return;
        }

        var headers = http.Request.Headers;
        if (verifier.Verify(headers, body) is not SignatureCheck.Valid and var check)
        {
            LogRefused(check);
            http.Response.StatusCode = StatusCodes.Status401Unauthorized;
            return;
        }

        var collection = Uri.UnescapeDataString(headers["Time-Machine-Collection"].ToString());
        if (ContextOf(headers) is not { } context)
        {
            http.Response.StatusCode = StatusCodes.Status400BadRequest;
        }
        else if (IsRouteTest(context.WebhookId))
        {
            await RespondAsync(http, JobResult.Done).ConfigureAwait(false);
        }
        else if (types.Find(collection, context.JobId) is { } type)
        {
            await HandleOrReportAsync(type, http, context, body).ConfigureAwait(false);
        }
        else
        {
            await RefuseJobAsync(http, collection, context, "no job type has this collection").ConfigureAwait(false);
        }
    }

    private async Task HandleOrReportAsync(JobType type, HttpContext http, WebhookContext context, byte[] body)
    {
        try
        {
            await type.Accept(new Request(this, http, context, body)).ConfigureAwait(false);
        }
        catch (Exception error)
            when (reportsExceptions && !http.Response.HasStarted && !http.RequestAborted.IsCancellationRequested)
        {
            LogFailed(error, type.Collection, context.JobId);
            Activity.Current?.AddException(error);
            http.Response.StatusCode = StatusCodes.Status500InternalServerError;
            await WriteReasonAsync(http.Response, error.Message).ConfigureAwait(false);
        }
    }

    private async Task HandleAsync<T>(JobType<T> type, HttpContext http, WebhookContext context, byte[] body)
    {
        if (http.RequestServices.GetService<IJobHandler<T>>() is not { } handler)
        {
            await RefuseJobAsync(http, type.Collection, context, $"no IJobHandler<{typeof(T).Name}> is registered")
                .ConfigureAwait(false);
            return;
        }

        T job;
        try
        {
            job = type.Read(Encoding.UTF8.GetString(body));
        }
        catch (JsonException error)
        {
            await RefuseJobAsync(http, type.Collection, context, $"its meta is not a {typeof(T).Name}. {error.Message}")
                .ConfigureAwait(false);
            return;
        }

        var store = http.RequestServices.GetService<IWebhookStore>() ?? _memory;
        var result = await store.BeginAsync(context.WebhookId, http.RequestAborted).ConfigureAwait(false) switch
        {
            WebhookState.New => await RunAsync(handler, job, context, store, http.RequestAborted).ConfigureAwait(false),
            WebhookState.InProgress => InProgress,
            WebhookState.Completed => JobResult.Done,
            var state => throw new InvalidOperationException($"The store returned the unknown state {state}."),
        };
        await RespondAsync(http, result).ConfigureAwait(false);
    }

    private static async Task<JobResult> RunAsync<T>(
        IJobHandler<T> handler, T job, WebhookContext context, IWebhookStore store, CancellationToken aborted)
    {
        var isCompleted = false;
        try
        {
            var result = await handler.HandleAsync(job, context, aborted).ConfigureAwait(false);
            if (result == JobResult.Done)
            {
                await store.CompleteAsync(context.WebhookId).ConfigureAwait(false);
                isCompleted = true;
            }

            return result;
        }
        finally
        {
            if (!isCompleted)
            {
                await store.AbandonAsync(context.WebhookId).ConfigureAwait(false);
            }
        }
    }

    private static Task RespondAsync(HttpContext http, JobResult result)
    {
        // The usual statuses for a retry, 429 and 503, would hold all jobs of the route.
        http.Response.StatusCode = result switch
        {
            _ when result == JobResult.Done => StatusCodes.Status204NoContent,
            { IsNever: true } => StatusCodes.Status410Gone,
            { IsDeclined: true } => StatusCodes.Status422UnprocessableEntity,
            _ => StatusCodes.Status409Conflict,
        };
        if (result.Delay is { } delay)
        {
            http.Response.Headers.RetryAfter = Math.Ceiling(delay.TotalSeconds).ToString(CultureInfo.InvariantCulture);
        }

        return result.Reason is { } reason ? WriteReasonAsync(http.Response, reason) : Task.CompletedTask;
    }

    private Task RefuseJobAsync(HttpContext http, string collection, WebhookContext context, string reason)
    {
        LogUnhandled(collection, context.JobId, reason);
        http.Response.StatusCode = StatusCodes.Status422UnprocessableEntity;
        return WriteReasonAsync(http.Response, $"The job cannot be handled: {reason.TrimEnd('.')}.");
    }

    /// <summary>Only a verified request may get a reason. A long one is cut between two characters.</summary>
    private static Task WriteReasonAsync(HttpResponse response, string reason)
    {
        var bytes = new byte[ReasonBytesMax];
        Utf8.FromUtf16(reason, bytes, out _, out var writtenBytes);
        (response.ContentType, response.ContentLength) = ("text/plain; charset=utf-8", writtenBytes);
        return response.Body.WriteAsync(bytes, 0, writtenBytes);
    }

    /// <returns>Null if the body is larger than any job.</returns>
    private static async Task<byte[]?> ReadBodyAsync(HttpContext http)
    {
        var reader = http.Request.BodyReader;
        var read = await reader.ReadAtLeastAsync(BodyBytesMax + 1, http.RequestAborted).ConfigureAwait(false);
        var body = read.Buffer.Length > BodyBytesMax ? null : read.Buffer.ToArray();
        reader.AdvanceTo(read.Buffer.End);
        return body;
    }

    private static WebhookContext? ContextOf(IHeaderDictionary headers)
    {
        var invariant = CultureInfo.InvariantCulture;
        return int.TryParse(headers["Time-Machine-Attempt"], invariant, out var attempt)
            && long.TryParse(headers["Time-Machine-Fence"], invariant, out var fence)
            && TimeOf(headers["Time-Machine-Trigger-Time"]) is { } triggerTime
            ? new WebhookContext(
                headers["webhook-id"].ToString(),
                Uri.UnescapeDataString(headers["Time-Machine-Job"].ToString()),
                attempt,
                triggerTime,
                fence)
            {
                NominalTime = TimeOf(headers["Time-Machine-Nominal-Time"]),
            }
            : null;
    }

    private static DateTimeOffset? TimeOf(string? text) =>
        long.TryParse(text, CultureInfo.InvariantCulture, out var ms)
        && ms >= 0 && ms <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds()
            ? DateTimeOffset.FromUnixTimeMilliseconds(ms)
            : null;

    /// <summary>The id of a test request has 4096 in the place of the vnode's number, which no vnode has.</summary>
    private static bool IsRouteTest(string webhookId) => webhookId.Split('_') is [_, .., "4096", _, _];

    [LoggerMessage(
        LogLevel.Warning,
        "A webhook was refused by the check of its signature: {Check}. Check the route's secrets and the clock. "
        + "To give the route a changed secret, run 'tm route update DB ROUTE --secret SECRET'.")]
    private partial void LogRefused(SignatureCheck check);

    [LoggerMessage(LogLevel.Error, "The job {Collection}/{JobId} cannot be handled: {Reason}")]
    private partial void LogUnhandled(string collection, string jobId, string reason);

    [LoggerMessage(LogLevel.Error, "The job {Collection}/{JobId} has failed.")]
    private partial void LogFailed(Exception error, string collection, string jobId);

    private sealed class Request(WebhookEndpoint endpoint, HttpContext http, WebhookContext context, byte[] body)
        : IJobTypeVisitor<Task>
    {
        Task IJobTypeVisitor<Task>.Visit<T>(JobType<T> type) => endpoint.HandleAsync(type, http, context, body);
    }
}
