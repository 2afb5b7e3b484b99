using System.Text.Json.Nodes;

namespace TimeMachine.Cli.Backups;

/// <summary>How far a move has come. It is saved before the cluster gets anything.</summary>
/// <param name="Cluster">The fingerprint of the cluster.</param>
/// <param name="IsRestored">Whether the cluster has the whole backup.</param>
/// <param name="Routes">The paths of the routes that the cluster lacked. After the restore, each active one has the
/// version with which it is paused.</param>
internal sealed record MoveState(string Cluster, bool IsRestored, Dictionary<string, long> Routes)
{
    /// <summary>The number of pages of jobs that the cluster has confirmed. It may have the next one too.</summary>
    public int PageCount { get; init; }

    /// <summary>When the state that was read had been written, in ms since 1970.</summary>
    public long SavedAtMs { get; private init; }

    /// <summary>Returns null if there is no such file.</summary>
    public static MoveState? Read(string path)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        var saved = JsonNode.Parse(File.ReadAllText(path))!;
        var routes = saved["routes"]!.AsObject().ToDictionary(static one => one.Key, static one => (long)one.Value!);
        return new MoveState((string)saved["cluster"]!, (bool)saved["restored"]!, routes)
        {
            PageCount = (int?)saved["pages"] ?? 0,
            SavedAtMs = (long?)saved["saved_at"] ?? 0,
        };
    }

    /// <summary>Replaces the file at once, and durably.</summary>
    public void Write(string path)
    {
        var routes = new JsonObject(Routes.Select(static one => KeyValuePair.Create(one.Key, (JsonNode?)one.Value)));
        var saved = new JsonObject
        {
            ["cluster"] = Cluster,
            ["restored"] = IsRestored,
            ["routes"] = routes,
            ["pages"] = PageCount,
            ["saved_at"] = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds(),
        };
        BackupDirectory.ReplaceFile(path, JsonSerializer.SerializeToUtf8Bytes(saved, CliJson.Default.JsonObject));
    }
}
