using System.Globalization;

namespace TimeMachine.Api.Http;

/// <summary>Writes JSON responses. Nothing is flushed, so a request is counted and audited before its client can see
/// the response.</summary>
internal static class ResponseWriting
{
    private const int MsPerSecond = 1_000;

    /// <summary>Case-sensitive, like Kestrel, which expects a body in the response to "head".</summary>
    public static bool IsHead(this HttpRequest request) => request.Method == HttpMethods.Head;

    public static void WriteJson<T>(
        this HttpResponse response, int status, T body, JsonSerializerOptions options, string mediaType)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(body, options.GetTypeInfo<T>());
        response.WriteHead(status, json.Length, mediaType);
        if (!response.HttpContext.Request.IsHead())
        {
            // Without a size, Kestrel returns an empty buffer on the connections of a starting node.
            json.CopyTo(response.BodyWriter.GetSpan(json.Length));
            response.BodyWriter.Advance(json.Length);
        }
    }

    public static void WriteHead(this HttpResponse response, int status, long bodyBytes, string mediaType)
    {
        response.StatusCode = status;
        response.ContentLength = bodyBytes;
        response.ContentType = mediaType;
        response.Headers.CacheControl = "no-store";
        response.Headers.XContentTypeOptions = "nosniff";
    }

    public static void WriteProblem(this HttpResponse response, ErrorReply error)
    {
        var status = Refusals.StatusOf(error);
        response.WriteJson(status, new ProblemResponse(error), ProblemJson.Strict, MediaType.Problem);
        if (status is StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable)
        {
            response.Headers.RetryAfter = RetryAfterSecondsOf(error).ToString(CultureInfo.InvariantCulture);
        }
        else if (status == StatusCodes.Status401Unauthorized)
        {
            response.Headers.WWWAuthenticate = "Bearer";
        }
        else if (status == StatusCodes.Status413PayloadTooLarge
            && HttpProtocol.IsHttp11(response.HttpContext.Request.Protocol))
        {
            // The rest of the body is not read, so no request can follow on this connection.
            response.Headers.Connection = "close";
        }
    }

    public static long RetryAfterSecondsOf(ErrorReply error) =>
        Math.Max(1, (error.RetryAfterMs + MsPerSecond - 1) / MsPerSecond);
}
