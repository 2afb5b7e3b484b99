using System.Text;

namespace TimeMachine.Client;

/// <summary>A call that waits for its result. A result without a response and an error means that the call has had no
/// effect, and must be sent alone.</summary>
internal sealed class GatheredCall(RestRequest request, string key)
    : TaskCompletionSource<(RestResponse? Response, RequestError? Error)>(
        TaskCreationOptions.RunContinuationsAsynchronously)
{
    /// <summary>Larger calls are sent alone, because they would gain little and delay the others.</summary>
    private const int BytesMax = 8 * 1024;

    /// <summary>Room for the names of the fields, and for the punctuation.</summary>
    private const int FrameBytes = 72;

    private readonly (string? Parent, string? State) _trace = request.Trace;
    private readonly string _value = request.Json ?? $"\"{JsonEncodedText.Encode(request.Target!.Id!)}\"";

    public int Bytes => FrameBytes + Encoding.UTF8.GetByteCount(_value) + key.Length
        + _trace.Parent.AsSpan().Length + _trace.State.AsSpan().Length;

    /// <summary>Whether the call means the same in a gathering as alone.</summary>
    public bool Fits => request.Options is null or { IfVersion: null, IfAbsent: false }
        && Bytes <= BytesMax && IsPlain(key) && IsPlain(_trace.Parent) && IsPlain(_trace.State);

    public void WriteTo(StringBuilder json)
    {
        json.Append(request.Json is null ? "{\"cancel\":" : "{\"create\":").Append(_value);
        Write(json, "idempotency_key", key);
        Write(json, "traceparent", _trace.Parent);
        Write(json, "tracestate", _trace.State);
        json.Append('}');
    }

    private static void Write(StringBuilder json, string name, string? text)
    {
        if (text is not null)
        {
            json.Append(",\"").Append(name).Append("\":\"").Append(text).Append('"');
        }
    }

    /// <summary>Returns whether a text needs no escapes in JSON, and would arrive unchanged in a header.</summary>
    private static bool IsPlain(ReadOnlySpan<char> text) =>
        !text.ContainsAnyExceptInRange(' ', '~') && !text.ContainsAny('"', '\\') && text.Trim().Length == text.Length;
}
