using System.Globalization;
using System.Text;

namespace TimeMachine.Client;

/// <summary>A call that waits for its result. Without a response and an error, it must be sent alone.</summary>
internal sealed class GatheredCall(RestRequest request, string? key)
    : TaskCompletionSource<(RestResponse? Response, RequestError? Error)>(
        TaskCreationOptions.RunContinuationsAsynchronously)
{
    /// <summary>Larger calls are sent alone, because they would gain little and delay the others.</summary>
    private const int BytesMax = 8 * 1024;

    /// <summary>Room for the JSON field names of the idempotency key and the trace, and for punctuation.</summary>
    private const int FrameBytes = 63;

    /// <summary>A schedule keeps no trace.</summary>
    private readonly (string? Parent, string? State) _trace = request.Target!.IsSchedule ? default : request.Trace;

    private readonly string _head = HeadOf(request);

    public bool IsChange => request.IsChange;

    public bool HasTakenEffect { get; set; }

    public int Bytes => FrameBytes + _head.Length + Encoding.UTF8.GetByteCount(request.Json ?? "") + key.AsSpan().Length
        + _trace.Parent.AsSpan().Length + _trace.State.AsSpan().Length;

    /// <summary>Whether the call means the same in a gathering as alone.</summary>
    public bool Fits =>
        HasForm && Bytes <= BytesMax && IsPlain(key) && IsPlain(_trace.Parent) && IsPlain(_trace.State);

    /// <summary>Whether the request can be part of a gathering. A schedule's result repeats its meta, which must
    /// therefore be one line. A create with a condition would fail the whole gathering.</summary>
    private bool HasForm => request.Target!.IsSchedule
        ? !request.Json.AsSpan().Contains('\n')
        : request.Options is null or { IfVersion: null, IfAbsent: false }
            || request.Path != request.Target.CollectionPath;

    public void WriteTo(StringBuilder json)
    {
        json.Append('{').Append(_head).Append(request.Json);
        Write(json, "idempotency_key", key);
        Write(json, "traceparent", _trace.Parent);
        Write(json, "tracestate", _trace.State);
        json.Append('}');
    }

    /// <summary>Returns the call's JSON up to its body, in ASCII. It follows from the method and the path, so a new
    /// operation needs no code here.</summary>
    private static string HeadOf(RestRequest request)
    {
        var target = request.Target!;
        if (request.Path == target.CollectionPath)
        {
            return "\"create\":";
        }

        // Each query parameter is a flag or an integer, so its text is valid JSON.
        var parts = request.Path.Split('?', '&');
        var query = string.Concat(
            parts.Skip(1).Select(static pair => $"\"{pair.Replace("=", "\":", StringComparison.Ordinal)},"));
        if (parts[0] == target.CollectionPath)
        {
            return query + "\"create\":";
        }

        var id = JsonEncodedText.Encode(target.Id!);
        var conditions = ConditionsOf(request.Options);
        if (request.Method == HttpMethod.Delete && !target.IsSchedule)
        {
            return $"{conditions}\"cancel\":\"{id}\"";
        }

        var action = request.Method == HttpMethod.Post
            ? parts[0][(parts[0].LastIndexOf('/') + 1)..]
            : request.Method.Method.ToLowerInvariant();
        var body = request.Json is null ? "" : ",\"body\":";
        return $"{query}{conditions}\"action\":\"{action}\",\"id\":\"{id}\"{body}";
    }

    private static string ConditionsOf(ChangeOptions? options)
    {
        var ifVersion = options?.IfVersion is { } version
            ? string.Create(CultureInfo.InvariantCulture, $"\"if_version\":{version},")
            : "";
        return options is { IfAbsent: true } ? ifVersion + "\"if_absent\":true," : ifVersion;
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
