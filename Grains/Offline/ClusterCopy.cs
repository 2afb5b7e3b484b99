using System.Text.Json;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Sealing;
using TimeMachine.Storage.Files;

namespace TimeMachine.Grains.Offline;

/// <summary>The part of the SQL database that a node keeps on its disk. It has no secret: the default encryption key
/// must not be stored beside the data that it protects.</summary>
/// <param name="Identity">Distinguishes the cluster from others of the same name.</param>
/// <param name="Plan">The newest plan that the node has seen.</param>
/// <param name="MembershipVersion">The newest version of the table of members that the node has seen.</param>
/// <param name="DefaultKey">The use of the default encryption key.</param>
/// <remarks>Format: docs/formats/cluster-file.md.</remarks>
public sealed record ClusterCopy(string Identity, ClusterPlan Plan, long MembershipVersion, KeyUse DefaultKey)
{
    private static readonly RealFileSystem Disk = RealFileSystem.EndingTheProcess();

    /// <summary>Returns whether a node of any release has run on a data directory.</summary>
    public static bool IsUsed(string dataDirectory)
    {
        IdentityFile.Read(Disk, dataDirectory, out var exists);
        return exists;
    }

    /// <summary>Reads the copy; null if it is missing or damaged.</summary>
    /// <exception cref="InvalidDataException">The file has a newer format.</exception>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public static ClusterCopy? Read(string dataDirectory) => ClusterFile.Read(Disk, dataDirectory) is { } json
        ? JsonSerializer.Deserialize(json, PlanJson.Default.ClusterCopy)
        : null;

    /// <summary>Replaces the copy with the result of <see cref="Encode"/>.</summary>
    /// <exception cref="IOException">The file cannot be written; the previous copy remains.</exception>
    public static void Write(string dataDirectory, byte[] encoded) => ClusterFile.Write(Disk, dataDirectory, encoded);

    public byte[] Encode() => JsonSerializer.SerializeToUtf8Bytes(this, PlanJson.Default.ClusterCopy);
}
