using System.Buffers;
using System.IO.Pipelines;
using System.Net;
using System.Text;

namespace TimeMachine.Client;

/// <summary>The calls that share one request. Each call ends as soon as the line with its result arrives.</summary>
internal sealed class Gathering(string url)
{
    private const int CallsMax = 256;

    /// <summary>A node reserves memory for bodies up to this size, so batches cannot block them.</summary>
    private const int BytesMax = 64 * 1024;

    private const int LineBytesMax = 64 * 1024;
    private readonly List<GatheredCall> _calls = [];
    private int _bytes;

    /// <summary>Whether a call has no result yet, and was not cancelled.</summary>
    public bool IsOpen => _calls.Exists(static call => !call.Task.IsCompleted);

    public bool TryAdd(GatheredCall call)
    {
        var bytes = _bytes + call.Bytes;
        if (_calls.Count == CallsMax || bytes > BytesMax)
        {
            return false;
        }

        _calls.Add(call);
        _bytes = bytes;
        return true;
    }

    /// <summary>Returns the request for the calls that were not cancelled; null if there are none.</summary>
    public RestRequest? ToRequest(string collectionPath)
    {
        _calls.RemoveAll(static call => call.Task.IsCompleted);
        var json = new StringBuilder(_bytes);
        foreach (var call in _calls)
        {
            call.WriteTo(json.Append(json.Length == 0 ? '[' : ','));
        }

        return _calls.Count == 0
            ? null
            : new(HttpMethod.Post, collectionPath + "/gather", json.Append(']').ToString()) { ReadBody = ReadAsync };
    }

    /// <summary>Ends the open calls with an error. With null, each of them is sent alone.</summary>
    public void End(RequestError? error) => _calls.ForEach(call => call.TrySetResult((null, error)));

    public void Throw(Exception error) => _calls.ForEach(call => call.TrySetException(error));

    private async Task ReadAsync(HttpContent content, CancellationToken token)
    {
        var stream = await content.ReadAsStreamAsync(token).ConfigureAwait(false);
        var body = PipeReader.Create(stream, new StreamPipeReaderOptions(bufferSize: LineBytesMax));
        try
        {
            for (var isOver = false; !isOver;)
            {
                var read = await body.ReadAsync(token).ConfigureAwait(false);
                var lines = new SequenceReader<byte>(read.Buffer);
                while (!isOver && lines.TryReadTo(out ReadOnlySpan<byte> line, (byte)'\n'))
                {
                    isOver = line.StartsWith("{\"index\":"u8) && !TryReadResult(line);
                }

                isOver |= read.IsCompleted || lines.Remaining > LineBytesMax;
                body.AdvanceTo(lines.Position, read.Buffer.End);
            }
        }
        finally
        {
            await body.CompleteAsync().ConfigureAwait(false);
        }
    }

    private bool TryReadResult(ReadOnlySpan<byte> line)
    {
        GatheredResult result;
        try
        {
            result = JsonSerializer.Deserialize(line.TrimEnd((byte)','), ConnectionJson.Default.GatheredResult)!;
        }
        catch (JsonException)
        {
            return false;
        }

        if (_calls.ElementAtOrDefault(result.Index) is { } call)
        {
            call.TrySetResult(ResultOf(call, result, Encoding.UTF8.GetString(line[result.Body])));
        }

        return true;
    }

    private (RestResponse?, RequestError?) ResultOf(GatheredCall call, GatheredResult result, string body)
    {
        // The node has left the response out. The call gets it alone, and a change keeps its key.
        if (result.Status == (int)HttpStatusCode.SeeOther)
        {
            call.HasTakenEffect = call.IsChange;
            return (null, null);
        }

        var retryAfter = result.RetryAfter is { } seconds ? TimeSpan.FromSeconds(seconds) : (TimeSpan?)null;
        return RestConnection.ResultOf(new(result.Status, body, url) { IsOfChange = call.IsChange }, retryAfter);
    }
}
