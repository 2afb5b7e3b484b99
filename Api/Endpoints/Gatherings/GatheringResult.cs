using System.Buffers;
using System.Reflection;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Http.Metadata;
using TimeMachine.Api.Access;
using TimeMachine.Api.Endpoints.Jobs;
using TimeMachine.Api.Http;

namespace TimeMachine.Api.Endpoints.Gatherings;

/// <summary>Writes a <see cref="GatheredResultsResponse"/> with one result per line. If some calls are slow, the
/// results of the others are sent ahead.</summary>
internal sealed class GatheringResult(
    Task<GatheredReply>[] replies, Func<int, string> operationOf, OperationPipeline pipeline, ApiMeter meter,
    TimeProvider clock) : IResult, IEndpointMetadataProvider
{
    /// <summary>Room for a usual result. It is allocated late, so that waiting calls hold little memory.</summary>
    private const int ResultBytes = 208;

    /// <summary>A result waits at most this long for the others.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(50);

    private readonly long _begun = clock.GetTimestamp();
    private readonly ArrayBufferWriter<byte> _lines = new();
    private readonly bool[] _isWritten = new bool[replies.Length];
    private int _openCount = replies.Length;

    public static void PopulateMetadata(MethodInfo method, EndpointBuilder builder) => builder.Metadata.Add(
        new ProducesResponseTypeMetadata(StatusCodes.Status200OK, typeof(GatheredResultsResponse), [MediaType.Json]));

    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var response = httpContext.Response;
        response.ContentType = MediaType.Json;
        response.Headers.CacheControl = "no-store";
        response.Headers.XContentTypeOptions = "nosniff";
        _lines.Write("{\"results\":[\n"u8);
        var all = Task.WhenAll((Task[])replies);
        while (true)
        {
            // A call that has thrown is reported in its own result.
            await all.WaitAsync(Patience, clock).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _lines.GetSpan(all.IsCompleted ? (_openCount + 2) * ResultBytes : 0);
            await WriteFinishedAsync(httpContext);
            if (!response.HasStarted && _openCount == 0)
            {
                response.ContentLength = _lines.WrittenCount;
            }
            else if (!response.HasStarted)
            {
                // Without this header, nginx would hold the first results back.
                response.Headers["X-Accel-Buffering"] = "no";
            }

            response.BodyWriter.Write(_lines.WrittenSpan);
            if (_openCount == 0)
            {
                return;
            }

            _lines.ResetWrittenCount();
            await response.BodyWriter.FlushAsync();
        }
    }

    private async Task WriteFinishedAsync(HttpContext http)
    {
        var elapsed = clock.GetElapsedTime(_begun);
        await using var json = new Utf8JsonWriter(_lines, new JsonWriterOptions { Encoder = ApiJson.Strict.Encoder });
        for (var i = 0; i < replies.Length; i++)
        {
            if (_isWritten[i] || !replies[i].IsCompleted)
            {
                continue;
            }

            var reply = await ReplyOfAsync(i, http);
            Write(json, i, reply);
            meter.RecordGathered(operationOf(i), reply.Status, elapsed);
            _isWritten[i] = true;
            _lines.Write(--_openCount > 0 ? ",\n"u8 : "\n]}\n"u8);
        }
    }

    private async ValueTask<GatheredReply> ReplyOfAsync(int index, HttpContext http)
    {
        try
        {
#pragma warning disable VSTHRD003 // The task is complete.
            var reply = await replies[index];
#pragma warning restore VSTHRD003
            return reply.Error is null
                || http.Features.GetRequiredFeature<ApiCall>().MayRead((string)http.Request.RouteValues["db"]!)
                ? reply
                : reply with { Error = WithoutReadAttribute.Reduce(reply.Error) };
        }
        // Whatever failed, the client must learn that this call may have taken effect.
        catch (Exception error)
        {
            var operation = http.GetEndpoint()!.Metadata.GetRequiredMetadata<Operation>();
            return GatheredReply.Of(pipeline.ReportFailure(error, operation));
        }
    }

    private static void Write(Utf8JsonWriter json, int index, GatheredReply reply)
    {
        json.WriteStartObject();
        json.WriteNumber("index"u8, index);
        json.WriteNumber("status"u8, reply.Status);
        if (reply.Status is StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable)
        {
            json.WriteNumber("retry_after"u8, ResponseWriting.RetryAfterSecondsOf(reply.Error!));
        }

        json.WritePropertyName("body"u8);
        var body = reply.Error is null ? reply.Body! : new ProblemResponse(reply.Error);
        JsonSerializer.Serialize(json, body, ApiJson.Strict.GetTypeInfo(body.GetType()));
        json.WriteEndObject();
        json.Flush();
        json.Reset();
    }
}
