using System.Text.Json.Nodes;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Cli.RoundTrip;

/// <summary>A cluster of one node, with a shell for it. All of them have the same encryption key.</summary>
internal sealed class StoredNode : IAsyncDisposable
{
    private readonly NodePlace _place = new();
    private readonly RunningNode _node;

    private StoredNode()
    {
        Tm = new TmShell(new Uri(_place.Url));
        var keyFile = Path.Combine(Tm.Directory, "encryption.key");
        File.WriteAllText(keyFile, Convert.ToBase64String("the key of every round trip node"u8));
        _node = new RunningNode(_place, "--Webhooks:AllowLoopback=true", $"--Encryption:KeyFile={keyFile}");
    }

    public TmShell Tm { get; }

    public static async Task<StoredNode> StartAsync()
    {
        var started = new StoredNode();
        await started._node.WaitForNewestLevelAsync();
        return started;
    }

    public async Task<JsonNode> SendAsync(HttpMethod method, string path, string? json = null) =>
        JsonNode.Parse(await _node.Probe.SendPatientlyAsync(method, path, json))!;

    /// <summary>Waits for a job of a pull route, and returns its lease.</summary>
    public async Task<string> PullAsync(string routePath)
    {
        while (true)
        {
            var pulled = await SendAsync(HttpMethod.Post, routePath + "/pull", """{"max":1,"wait_ms":1000}""");
            if (pulled["jobs"]!.AsArray() is [var job])
            {
                return (string)job!["lease"]!;
            }
        }
    }

    public Task StoreAsync(Sample sample) =>
        SendAsync(sample.Operation == "createKey" ? HttpMethod.Post : HttpMethod.Put, sample.Path, sample.Json);

    /// <summary>Reads the thing that a sample has stored.</summary>
    public async Task<JsonNode> ReadAsync(Sample sample)
    {
        var read = await SendAsync(HttpMethod.Get, sample.Path);
        return sample.Operation == "createKey"
            ? read["keys"]!.AsArray().Single(key => JsonNode.DeepEquals(key!["name"], sample.Body["name"]))!
            : read;
    }

    /// <summary>Runs a command that must succeed, with a file as its last argument.</summary>
    public async Task RunAsync(string command, string file)
    {
        await File.WriteAllTextAsync(Path.Combine(Tm.Directory, "file"), file, TestContext.Current.CancellationToken);
        await Tm.OutputAsync($"{command} ~/file");
    }

    public async ValueTask DisposeAsync()
    {
        await _node.DisposeAsync();
        Tm.Dispose();
        _place.Dispose();
    }
}
