using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json.Nodes;
using Microsoft.Data.Sqlite;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Sql;
using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Releases;

/// <summary>The files that three nodes of a release have left, run by today's code. See record_data.py.</summary>
internal sealed class RecordedCluster : IAsyncDisposable
{
    private readonly NodePlace[] _places = [new("node1"), new("node2"), new("node3")];

    public RecordedCluster(string release, string provider)
        : this(ArchiveOf(release, provider))
    {
    }

    /// <param name="archive">A path within tests/Releases.</param>
    public RecordedCluster(string archive)
    {
        var path = Path.Combine(Repository.Root, "tests", "Releases", archive);
        using var tar = new GZipStream(File.OpenRead(path), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(tar, _places[0].Path, overwriteFiles: false);
        foreach (var place in _places[1..])
        {
            Directory.Move(PathOf(place.Name), Path.Combine(place.Path, place.Name));
        }

        Expected = JsonNode.Parse(File.ReadAllText(PathOf("expected.json")))!;
        Sqlite = new SqlDatabase(new SqlSettings { ConnectionString = $"Data Source={PathOf("cluster.db")}" });
        Sql = [$"--Sql:ConnectionString=Data Source={PathOf("cluster.db")}"];
    }

    /// <summary>The responses of the release, and what else it has told its clients and recipients.</summary>
    public JsonNode Expected { get; }

    public SqlDatabase Sqlite { get; }

    /// <summary>The settings that name the nodes' SQL database.</summary>
    public string[] Sql { get; set; }

    /// <summary>Further settings of the nodes.</summary>
    public string[] More { get; init; } = [];

    public List<RunningNode> Nodes { get; } = [];

    public static string ArchiveOf(string release, string provider) => $"{release}/data/{provider}.tar.gz";

    public string PathOf(string name) => Path.Combine(_places[0].Path, name);

    /// <summary>Returns a clock that begins some time after the recording. The real date would end the retention of
    /// the finished jobs.</summary>
    public TimeProvider TimeAfter(TimeSpan pause) =>
        new LaterTime(DateTimeOffset.FromUnixTimeMilliseconds((long)Expected["stopped_at"]!) + pause);

    public async Task StartAsync(TimeSpan pause)
    {
        var time = TimeAfter(pause);
        string[] settings = ["--Webhooks:AllowLoopback=true", .. Sql, .. More];
        Nodes.AddRange(_places.Select(place => new RunningNode(place, time, settings)));
        await Task.WhenAll(Nodes.Select(static node => node.WaitForNewestLevelAsync()));
    }

    public async Task StopAsync()
    {
        await Task.WhenAll(Nodes.Select(static node => node.DisposeAsync().AsTask()));
        Nodes.Clear();
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        SqliteConnection.ClearAllPools();
        Array.ForEach(_places, static place => place.Dispose());
    }

    private sealed class LaterTime(DateTimeOffset start) : TimeProvider
    {
        private readonly long _began = System.GetTimestamp();

        public override DateTimeOffset GetUtcNow() => start + GetElapsedTime(_began);
    }
}
