namespace TimeMachine.Api.Tests.Hosting;

/// <summary>Reads server-sent events.</summary>
internal sealed class EventStream(HttpClient client, HttpResponseMessage response, StreamReader reader) : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(5);

    public int Status => (int)response.StatusCode;

    public string? MediaType => response.Content.Headers.ContentType?.MediaType;

    public static async Task<EventStream> OpenAsync(
        Uri address, string path, params (string Name, string Value)[] headers)
    {
        var client = new HttpClient(new SocketsHttpHandler { MaxResponseDrainSize = 0 });
        Array.ForEach(headers, header => client.DefaultRequestHeaders.Add(header.Name, header.Value));
        var response = await client.GetAsync(new Uri(address, path), HttpCompletionOption.ResponseHeadersRead);
        return new EventStream(client, response, new StreamReader(await response.Content.ReadAsStreamAsync()));
    }

    /// <summary>Returns the lines of the next message; none at the end of the stream.</summary>
    public async Task<List<string>> ReadAsync()
    {
        using var patience = new CancellationTokenSource(Patience);
        var lines = new List<string>();
        while (await reader.ReadLineAsync(patience.Token) is { Length: > 0 } line)
        {
            lines.Add(line);
        }

        return lines;
    }

    public void Dispose()
    {
        reader.Dispose();
        response.Dispose();
        client.Dispose();
    }
}
