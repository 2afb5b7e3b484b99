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

    private static readonly JobOutcome InProgress =
        JobOutcome.RetryAfter(TimeSpan.FromSeconds(5)).Because("An earlier attempt of this job is still running.");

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
            await RespondAsync(http, JobOutcome.Done).ConfigureAwait(false);
        }
        else
        {
            var webhook = new Webhook(http, collection, context, Encoding.UTF8.GetString(body));
            await HandleOrReportAsync(webhook).ConfigureAwait(false);
        }
    }

    private async Task HandleOrReportAsync(Webhook webhook)
    {
        var http = webhook.Http;
        try
        {
            await DispatchAsync(webhook).ConfigureAwait(false);
        }
        catch (Exception error)
            when (reportsExceptions && !http.Response.HasStarted && !http.RequestAborted.IsCancellationRequested)
        {
            LogFailed(error, webhook.Collection, webhook.Context.JobId);
            Activity.Current?.AddException(error);
            http.Response.StatusCode = StatusCodes.Status500InternalServerError;
            await WriteReasonAsync(http.Response, ErrorText.Of(error)).ConfigureAwait(false);
        }
    }

    private Task DispatchAsync(Webhook webhook)
    {
        if (JobNotification.Of(webhook.Context.JobId, webhook.Meta) is { } notification)
        {
            return NotifyAsync(notification, webhook);
        }

        return types.Find(webhook.Collection, webhook.Context.JobId) is { } type
            ? type.Accept(new Request(this, webhook))
            : RefuseJobAsync(webhook, "no job type has this collection");
    }

    private Task NotifyAsync(JobNotification notification, Webhook webhook)
    {
        var route = Uri.UnescapeDataString(webhook.Http.Request.Headers["Time-Machine-Route"].ToString());
        if (types.Find(webhook.Collection) is { } type && notification.IsFor(type.Route, route))
        {
            return type.Accept(new Request(this, webhook));
        }

        return webhook.Http.RequestServices.GetService<JobHandler<JobNotification>>() is { } handler
            ? RunOnceAsync(handler, notification, webhook)
            : RefuseJobAsync(webhook, notification.DescribeUnhandled());
    }

    private Task HandleAsync<T>(JobType<T> type, Webhook webhook)
    {
        if (webhook.Http.RequestServices.GetService<JobHandler<T>>() is not { } handler)
        {
            return RefuseJobAsync(webhook, $"no handler of {typeof(T).Name} is registered");
        }

        T job;
        try
        {
            job = type.ReadArrived(webhook.Context.JobId, webhook.Meta);
        }
        catch (JsonException error)
        {
            return RefuseJobAsync(webhook, $"its data is not a {typeof(T).Name}. {error.Message}");
        }

        return RunOnceAsync(handler, job, webhook);
    }

    private async Task RunOnceAsync<T>(JobHandler<T> handler, T job, Webhook webhook)
    {
        var (http, _, context, _) = webhook;
        var store = http.RequestServices.GetService<IWebhookStore>() ?? _memory;
        var result = await store.BeginAsync(context.WebhookId, http.RequestAborted).ConfigureAwait(false) switch
        {
            WebhookState.New => await RunAsync(handler, job, context, store, http.RequestAborted).ConfigureAwait(false),
            WebhookState.InProgress => InProgress,
            WebhookState.Completed => JobOutcome.Done,
            var state => throw new InvalidOperationException($"The store returned the unknown state {state}."),
        };
        await RespondAsync(http, result).ConfigureAwait(false);
    }

    private static async Task<JobOutcome> RunAsync<T>(
        JobHandler<T> handler, T job, AttemptContext context, IWebhookStore store, CancellationToken aborted)
    {
        var isCompleted = false;
        try
        {
            var result = JobOutcome.Require(await handler.HandleAsync(job, context, aborted).ConfigureAwait(false));
            if (result.IsDone)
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

    private static Task RespondAsync(HttpContext http, JobOutcome result)
    {
        // The usual statuses for a retry, 429 and 503, would hold all jobs of the route.
        http.Response.StatusCode = result switch
        {
            { IsDone: true } => StatusCodes.Status204NoContent,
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

    private Task RefuseJobAsync(Webhook webhook, string reason)
    {
        var (http, collection, context, _) = webhook;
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

    private static AttemptContext? ContextOf(IHeaderDictionary headers)
    {
        var invariant = CultureInfo.InvariantCulture;
        return int.TryParse(headers["Time-Machine-Attempt"], invariant, out var attempt)
            && long.TryParse(headers["Time-Machine-Fence"], invariant, out var fence)
            && TimeOf(headers["Time-Machine-Trigger-Time"]) is { } triggerTime
            ? new AttemptContext
            {
                JobId = Uri.UnescapeDataString(headers["Time-Machine-Job"].ToString()),
                WebhookId = headers["webhook-id"].ToString(),
                Attempt = attempt,
                TriggerTime = triggerTime,
                Fence = fence,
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

    /// <summary>A request whose signature is valid.</summary>
    private sealed record Webhook(HttpContext Http, string Collection, AttemptContext Context, string Meta);

    private sealed class Request(WebhookEndpoint endpoint, Webhook webhook) : IJobTypeVisitor<Task>
    {
        Task IJobTypeVisitor<Task>.Visit<T>(JobType<T> type) => endpoint.HandleAsync(type, webhook);
    }
}
