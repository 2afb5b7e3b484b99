using Microsoft.AspNetCore.Http.Features;

namespace TimeMachine.AspNetCore;

/// <summary>Passes a node's stream of events on to a mapped console.</summary>
/// <param name="http">The console's request.</param>
/// <param name="time">The clock for <see cref="DurationMax"/>.</param>
/// <param name="stopping">Ends the stream, which would otherwise delay the application's stop.</param>
internal sealed class ConsoleEvents(HttpContext http, TimeProvider time, CancellationToken stopping)
{
    public const string MediaType = "text/event-stream";

    private const int BufferBytes = 16 * 1024;

    /// <summary>The stream then ends, and the console resumes it. So the user's rights are checked again.</summary>
    private static readonly TimeSpan DurationMax = TimeSpan.FromMinutes(1);

    public async Task CopyAsync(HttpContent content)
    {
        ConsoleReply.SetHeaders(http.Response, MediaType);
        http.Features.GetRequiredFeature<IHttpResponseBodyFeature>().DisableBuffering();

        // Without this header, nginx delays events until its buffer is full.
        http.Response.Headers["X-Accel-Buffering"] = "no";
        using var limit = new CancellationTokenSource(DurationMax, time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, http.RequestAborted, stopping);
        try
        {
            var events = await content.ReadAsStreamAsync(end.Token).ConfigureAwait(false);
            var buffer = new byte[BufferBytes];
            while (await events.ReadAsync(buffer, end.Token).ConfigureAwait(false) is > 0 and var count)
            {
                await http.Response.BodyWriter.WriteAsync(buffer.AsMemory(0, count), end.Token).ConfigureAwait(false);
            }
        }
        catch (Exception error) when (error is OperationCanceledException or IOException)
        {
            // Another node must not continue this response, because it may end within a message. The console resumes
            // after the last complete one.
            await http.Response.CompleteAsync().ConfigureAwait(false);
        }
    }
}
