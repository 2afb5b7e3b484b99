using System.Text.Json.Nodes;
using TimeMachine.Storage.Files;

namespace TimeMachine.Cli.Backups;

/// <summary>How far a move has come. It is saved before the cluster gets anything.</summary>
/// <param name="Cluster">The fingerprint of the cluster.</param>
/// <param name="IsRestored">Whether the cluster has the whole backup.</param>
/// <param name="Routes">The paths of the active routes that the cluster lacked. After the restore, each has the version
/// with which it is paused.</param>
internal sealed record MoveState(string Cluster, bool IsRestored, Dictionary<string, long> Routes)
{
    /// <summary>Returns null if there is no such file.</summary>
    public static MoveState? Read(string path)
    {
        if (!File.Exists(path))
        {
            return null;
        }

        var saved = JsonNode.Parse(File.ReadAllText(path))!;
        var routes = saved["routes"]!.AsObject().ToDictionary(static one => one.Key, static one => (long)one.Value!);
        return new MoveState((string)saved["cluster"]!, (bool)saved["restored"]!, routes);
    }

    /// <summary>Replaces the file at once, and durably.</summary>
    public void Write(string path)
    {
        var routes = new JsonObject(Routes.Select(static one => KeyValuePair.Create(one.Key, (JsonNode?)one.Value)));
        var saved = new JsonObject { ["cluster"] = Cluster, ["restored"] = IsRestored, ["routes"] = routes };
        using (var draft = File.Create(path + ".tmp"))
        {
            draft.Write(JsonSerializer.SerializeToUtf8Bytes(saved, CliJson.Default.JsonObject));
            draft.Flush(flushToDisk: true);
        }

        var disk = new RealFileSystem(static failure => throw new IOException(failure.Message, failure));
        disk.Rename(path + ".tmp", path);
        disk.SyncDirectory(Path.GetDirectoryName(path)!);
    }
}
