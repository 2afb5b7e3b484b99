using System.Text;

namespace TimeMachine.Api.Endpoints.Activities;

/// <summary>Writes pages as server-sent events. Each message has an id, so a client can resume after any of them.
/// </summary>
internal sealed class EventWriter(HttpResponse response, TimeProvider clock)
{
    private const int FlushBytes = 32 * 1024;

    /// <summary>A quiet stream sends its cursor this often. So proxies keep it open, and a client whose filter rarely
    /// matches has a recent cursor.</summary>
    private static readonly TimeSpan QuietMax = TimeSpan.FromSeconds(5);

    /// <summary>The time for a client to read one flush. Kestrel's minimum data rate is not enough: it is an average,
    /// so earlier fast reads hide a stalled client.</summary>
    private static readonly TimeSpan FlushMax = TimeSpan.FromSeconds(10);

    private long? _flushedAt;
    private int _unflushedBytes;

    /// <exception cref="OperationCanceledException">The client is too slow, or the token was cancelled.</exception>
    public async Task WriteAsync(EventPage page, CancellationToken token)
    {
        foreach (var change in page.Events)
        {
            var data = JsonSerializer.Serialize(
                new JobEventResponse(change), ApiJson.Strict.GetTypeInfo<JobEventResponse>());
            Write($"event: {(change.IsDeleted ? "deleted" : "job")}\ndata: {data}\nid: {change.Cursor}\n\n");
            await (_unflushedBytes >= FlushBytes ? FlushAsync(token) : Task.CompletedTask);
        }

        if (page.IsGap)
        {
            Write($"event: gap\ndata: {{}}\nid: {page.Cursor}\n\n");
        }
        else if (page.Events.IsEmpty && (_flushedAt is not { } at || clock.GetElapsedTime(at) >= QuietMax))
        {
            Write($"id: {page.Cursor}\n\n");
        }

        await (_unflushedBytes > 0 ? FlushAsync(token) : Task.CompletedTask);
    }

    private void Write(string message) => _unflushedBytes += (int)Encoding.UTF8.GetBytes(message, response.BodyWriter);

    private async Task FlushAsync(CancellationToken token)
    {
        using var limit = new CancellationTokenSource(FlushMax, clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, token);
        try
        {
            await response.BodyWriter.FlushAsync(either.Token);
        }
        catch (OperationCanceledException)
        {
            // The unread bytes must keep neither the connection nor a stopping process alive.
            response.HttpContext.Abort();
            throw;
        }

        (_flushedAt, _unflushedBytes) = (clock.GetTimestamp(), 0);
    }
}
