using TimeMachine.Api.Connections;

namespace TimeMachine.Api.Http;

/// <summary>Keeps a large response within the memory budget until its client has read it.</summary>
internal sealed class ResponseBody(ResponseBudget budget, ResponseOwner owner) : IDisposable
{
    private const int SmallBytesMax = ConnectionMemory.SmallResponseBytesMax;

    private readonly ChunkBuffer _json = new();
    private long _taken;

    /// <summary>Waits briefly for the memory to read a page. Returns a refusal if there is none.</summary>
    public async ValueTask<ErrorReply?> ReserveAsync(int bytes)
    {
        if (bytes > 0 && !await budget.TryTakeAsync(owner, bytes))
        {
            return Refusals.TooManyResponses;
        }

        _taken += bytes;
        return null;
    }

    /// <summary>Reserves the memory for a response of about this size, unless it has a reservation already.</summary>
    public bool TryReserve(long bytes)
    {
        if (bytes <= SmallBytesMax || _taken > 0)
        {
            return true;
        }

        _taken = budget.TryTake(owner, bytes) ? bytes : 0;
        return _taken > 0;
    }

    /// <summary>Prepares a response. Nothing is flushed before <see cref="SendAsync"/>.</summary>
    /// <returns>False if there is no memory for the response to a GET. Other requests may have taken effect, so their
    /// responses are counted but never refused.</returns>
    public bool TryWrite<T>(HttpResponse response, int status, T body, JsonSerializerOptions options)
    {
        var format = new JsonWriterOptions { Encoder = options.Encoder, SkipValidation = true };
        using (var writer = new Utf8JsonWriter(_json, format))
        {
            JsonSerializer.Serialize(writer, body, options.GetTypeInfo<T>());
        }

        var request = response.HttpContext.Request;
        if (request.Method == HttpMethods.Get && !TryReserve(_json.Length))
        {
            Dispose();
            return false;
        }

        response.WriteHead(status, _json.Length, MediaType.Json);
        if (request.IsHead())
        {
            _json.Clear();
        }
        else if (_json.Length <= SmallBytesMax)
        {
            _json.CopyTo(response.BodyWriter);
            _json.Clear();
        }

        // The connection holds a copy of the piece that it is sending.
        Count(_json.CapacityBytes + Math.Min(_json.Length, ChunkBuffer.ChunkBytes));
        return true;
    }

    public Task SendAsync(HttpResponse response) => _json.SendAsync(response.BodyWriter);

    /// <summary>Drops the bytes, and returns their memory.</summary>
    public void Dispose()
    {
        _json.Clear();
        Count(0);
    }

    private void Count(long bytes)
    {
        if (bytes != _taken)
        {
            budget.Add(owner, bytes - _taken);
            _taken = bytes;
        }
    }
}
