using System.Globalization;
using TimeMachine.Core.Loop;
using TimeMachine.Storage.Files;

namespace TimeMachine.Storage.JobStore;

/// <summary>A node's job stores. Each replica has a subdirectory, named after its group and replica id. Nothing else
/// may be stored in <paramref name="directory"/>.</summary>
public sealed class RowDisk(IFileSystem files, string directory, JobStoreOptions options) : IRowDisk
{
    /// <summary>Whether this disk has ever held replicas.</summary>
    public bool Exists => files.DirectoryExists(directory);

    public IReadOnlyList<(GroupId Group, ReplicaId Replica)> List()
    {
        var found = new List<(GroupId, ReplicaId)>();
        foreach (var path in Exists ? files.Directories(directory) : [])
        {
            if (TryParse(Path.GetFileName(path), out var replica))
            {
                found.Add(replica);
            }
        }

        return found;
    }

    public IReplicaStore Open(GroupId group, ReplicaId replica)
    {
        files.CreateDirectory(directory);
        return ReplicaStore.Open(files, PathOf(group, replica), options);
    }

    public void Delete(GroupId group, ReplicaId replica) => ReplicaStore.Delete(files, PathOf(group, replica));

    public IReplicaInstall BeginInstall(GroupId group, ReplicaId replica) =>
        ReplicaInstall.Begin(files, PathOf(group, replica), options);

    private string PathOf(GroupId group, ReplicaId replica) =>
        Path.Combine(directory, $"{group.Value}-{replica.Value:x16}");

    private static bool TryParse(string name, out (GroupId Group, ReplicaId Replica) replica)
    {
        replica = default;
        var parts = name.Split('-');
        if (parts.Length != 2
            || !int.TryParse(parts[0], NumberStyles.None, CultureInfo.InvariantCulture, out var group)
            || !ulong.TryParse(parts[1], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id))
        {
            return false;
        }

        replica = (new GroupId(group), new ReplicaId(id));
        return true;
    }
}
