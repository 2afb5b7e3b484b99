using System.Text.Json;
using TimeMachine.Grains.Cluster;
using TimeMachine.Storage.Files;

namespace TimeMachine.Grains.Offline;

/// <summary>The content of a local node's <see cref="PlanFile"/>.</summary>
/// <param name="Identity">Distinguishes the node from others of the same name.</param>
/// <param name="RouteKeys">The keys in Base64 that decrypt credentials beside those of the key file. The last one is
/// the default key.</param>
/// <param name="Plan">Null until the node has registered.</param>
/// <remarks>Format: docs/formats/local-directory.md.</remarks>
public sealed record PlanRecord(string Identity, IReadOnlyList<string> RouteKeys, ClusterPlan? Plan)
{
    public const string FileName = PlanFile.Name;

    private static readonly RealFileSystem Disk = RealFileSystem.EndingTheProcess();

    /// <summary>Returns whether <see cref="Write"/> has failed because the disk has no room.</summary>
    public static bool IsDiskFull(Exception error) => error is StorageFullException;

    /// <inheritdoc cref="PlanFile.Read"/>
    public static PlanRecord? Read(string directory) => PlanFile.Read(Disk, directory) is { } json
        ? JsonSerializer.Deserialize(json, PlanJson.Default.PlanRecord)
        : null;

    /// <inheritdoc cref="PlanFile.Write"/>
    public void Write(string directory) =>
        PlanFile.Write(Disk, directory, JsonSerializer.SerializeToUtf8Bytes(this, PlanJson.Default.PlanRecord));
}
