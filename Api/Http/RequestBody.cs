using System.Buffers;
using System.Numerics;
using Microsoft.AspNetCore.Http.Features;

namespace TimeMachine.Api.Http;

/// <summary>Buffers a request body within the memory budget. The memory stays counted until <see cref="Dispose"/>,
/// because the parsed request is as large as its body.</summary>
/// <remarks>Kestrel limits only the size of each body, not the sum of all.</remarks>
internal sealed class RequestBody(BodyBudget budget, string database, TimeProvider clock) : IDisposable
{
    private const int FirstBytes = 1_024;

    /// <summary>The announced length is counted in full, but at most this much is allocated before the bytes arrive.
    /// </summary>
    private const int AnnouncedBytesMax = 16 * 1_024;

    private const double BytesPerSecondMin = 1024 * 1024;
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(30);

    private byte[] _buffer = [];
    private int _length;
    private int _taken;
    private int _announced;
    private CancellationTokenSource? _deadline;

    public ReadOnlySpan<byte> Span => _buffer.AsSpan(0, _length);

    /// <summary>Whether the body may use <see cref="BodyBudget.Reserve"/> if the budget is full.</summary>
    public bool MayUseReserve { get; init; }

    public bool UsesReserve { get; private set; }

    private BodyBudget Source => UsesReserve ? budget.Reserve : budget;

    /// <summary>Turns off Kestrel's limit, whose refusal has no error code. Each operation has its own limit.</summary>
    public static void RemoveServerLimit(HttpContext http) =>
        http.Features.Get<IHttpMaxRequestBodySizeFeature>()?.MaxRequestBodySize = null;

    /// <summary>Reads the whole body. Returns a refusal if it is too long, too slow or broken, or if memory is short.
    /// </summary>
    public async ValueTask<ErrorReply?> ReadAsync(HttpRequest request, int bytesMax)
    {
        var time = Grace + TimeSpan.FromSeconds((request.ContentLength ?? bytesMax) / BytesPerSecondMin);
        bytesMax = (int)Math.Min(bytesMax, LargestBuffer(budget.LimitOf(database)));
        var refusal = Reserve(request.ContentLength, bytesMax);
        try
        {
            for (var isCompleted = false; refusal is null && !isCompleted;)
            {
                // Most bodies arrive with their headers, and need no timer.
                if (!request.BodyReader.TryRead(out var read))
                {
                    _deadline ??= new CancellationTokenSource(time, clock);
                    read = await request.BodyReader.ReadAsync(_deadline.Token);
                }

                (refusal, isCompleted) = (Append(read.Buffer, bytesMax), read.IsCompleted);
                request.BodyReader.AdvanceTo(read.Buffer.End);
            }

            return refusal;
        }
        // Kestrel throws InvalidOperationException for a trailer with invalid characters.
        catch (Exception error) when (error is IOException or OperationCanceledException or InvalidOperationException)
        {
            // Later bytes on this connection cannot be distinguished from this body.
            request.HttpContext.Response.Headers.Connection = "close";
            return _deadline is { IsCancellationRequested: true }
                || error is BadHttpRequestException { StatusCode: 408 }
                ? Refusals.Of(ErrorCodes.BodyTooSlow)
                : Refusals.BodyNotRead;
        }
    }

    /// <summary>Returns the buffer to the pool. The memory stays counted.</summary>
    public void DropBytes()
    {
        if (_buffer.Length > 0)
        {
            BodyBuffers.Return(_buffer);
        }

        _buffer = [];
        _length = 0;
    }

    public void Dispose()
    {
        _deadline?.Dispose();
        DropBytes();
        GiveBack();
    }

    private void GiveBack()
    {
        if (_taken > 0)
        {
            Source.Give(database, _taken);
        }

        _taken = 0;
    }

    private ErrorReply? Reserve(long? length, int bytesMax)
    {
        if (length > bytesMax)
        {
            return Refusals.BodyTooLarge(bytesMax);
        }

        _announced = (int)Math.Min(length ?? FirstBytes, bytesMax);
        return TryTake(BufferBytes(_announced)) && TryGrow(Math.Min(_announced, AnnouncedBytesMax))
            ? null
            : Refusals.Busy;
    }

    private ErrorReply? Append(in ReadOnlySequence<byte> bytes, int bytesMax)
    {
        if (bytes.Length > bytesMax - _length)
        {
            return Refusals.BodyTooLarge(bytesMax);
        }

        if (!TryGrow(_length + (int)bytes.Length))
        {
            return Refusals.Busy;
        }

        bytes.CopyTo(_buffer.AsSpan(_length));
        _length += (int)bytes.Length;
        return null;
    }

    private bool TryGrow(int bytes)
    {
        if (bytes <= _buffer.Length)
        {
            return true;
        }

        var size = BufferBytes(bytes);
        if (!TryTake(size))
        {
            return false;
        }

        // Doubling up to a known length would allocate twice as much.
        var isKnown = bytes > AnnouncedBytesMax && bytes <= _announced;
        var larger = BodyBuffers.Rent(isKnown ? _announced : size);
        var length = _length;
        Span.CopyTo(larger);
        DropBytes();
        (_buffer, _length) = (larger, length);
        return true;
    }

    private bool TryTake(int bytes)
    {
        // The largest batch is a whole share of the smallest budget. It must fit beside a few other requests.
        var mayExceedShare = bytes is <= BodyBudget.SmallBytesMax or Limits.BatchBytesMax;
        if (bytes > _taken && !Source.TryTake(database, bytes - _taken, mayExceedShare))
        {
            return TryMoveToReserve(bytes);
        }

        _taken = Math.Max(_taken, bytes);
        return true;
    }

    private bool TryMoveToReserve(int bytes)
    {
        var isSmall = bytes <= BodyBudget.SmallBytesMax;
        if (!MayUseReserve || UsesReserve || !budget.Reserve.TryTake(database, bytes, isSmall))
        {
            return false;
        }

        GiveBack();
        UsesReserve = true;
        _taken = bytes;
        return true;
    }

    /// <summary>The pool's buffers are powers of two, so a growing body is copied only a few times.</summary>
    private static int BufferBytes(int bytes) => (int)BitOperations.RoundUpToPowerOf2((uint)bytes);

    /// <summary>The largest buffer within a limit. A longer body would never fit, however often it is sent.</summary>
    private static long LargestBuffer(long bytesMax) => 1L << BitOperations.Log2((ulong)bytesMax);
}
