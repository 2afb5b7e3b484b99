namespace TimeMachine.Api.Http;

/// <summary>Refuses a request with two lengths, or with a transfer coding other than chunked. Kestrel accepts both, but
/// a proxy may disagree about where such a request ends.</summary>
internal sealed class FramingGuard : IStartupFilter
{
    /// <summary>Kestrel moves Content-Length to this header if the request is also chunked.</summary>
    private const string DroppedLength = "X-Content-Length";

    public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app =>
    {
        app.Use(PassAsync);
        next(app);
    };

    private static Task PassAsync(HttpContext http, RequestDelegate next)
    {
        var headers = http.Request.Headers;
        if (headers.TransferEncoding.Count == 0)
        {
            return next(http);
        }

        var isChunked = headers.TransferEncoding is [{ } coding]
            && coding.Trim().Equals("chunked", StringComparison.OrdinalIgnoreCase);
        var refusal = !isChunked ? Refusals.Of(ErrorCodes.UnsupportedTransferCoding)
            : headers.ContainsKey(DroppedLength) ? Refusals.TwoLengths
            : null;
        if (refusal is null)
        {
            return next(http);
        }

        // A proxy may treat the next bytes on this connection as part of this request.
        http.Response.Headers.Connection = "close";
        http.Response.WriteProblem(refusal);
        return Task.CompletedTask;
    }
}
