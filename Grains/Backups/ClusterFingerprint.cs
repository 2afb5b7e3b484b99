using System.Security.Cryptography;
using System.Text;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Grains.Backups;

/// <summary>The eight hex digits that tell a cluster's backups from those of another one.</summary>
internal static class ClusterFingerprint
{
    /// <summary>A copy of a local node has the same identity, so its path counts too.</summary>
    public static string Of(NodeServiceOptions options)
    {
        var place = options.Use == NodeUse.Cluster ? "" : BackupFolder.WithoutLinks(options.Node.DataDirectory);
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(options.ClusterIdentity + place)), 0, 4);
    }
}
