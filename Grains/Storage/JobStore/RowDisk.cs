using System.Globalization;
using TimeMachine.Core.Loop;
using TimeMachine.Storage.Files;

namespace TimeMachine.Storage.JobStore;

/// <summary>A node's job stores. Each replica has a subdirectory, named after its group and replica id. Nothing else
/// may be stored in <paramref name="directory"/>.</summary>
public sealed class RowDisk(IFileSystem files, string directory, JobStoreOptions options, StoreResources? shared = null)
    : IRowDisk
{
    /// <summary>The suffix of a group's first rows that were set aside. They are the most complete ones.</summary>
    private const string FirstAside = ".damaged";

    /// <summary>The suffix of the latest replacement that was damaged before it was complete.</summary>
    private const string LaterAside = ".damaged-again";

    /// <summary>Whether this disk has ever held replicas.</summary>
    public bool Exists => files.DirectoryExists(directory);

    public bool IsIndexFull => shared is { Indexes.IsFull: true };

    public long IndexBytes => shared?.Indexes.Bytes ?? 0;

    public IReadOnlyList<(GroupId Group, ReplicaId Replica)> List()
    {
        var found = new List<(GroupId, ReplicaId)>();
        foreach (var path in files.Directories(directory))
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
        var store = ReplicaStore.Open(files, PathOf(group, replica), options, shared);
        try
        {
            if (files.FileExists(DamagePathOf(group, replica)))
            {
                store.Verify();
                files.DeleteFile(DamagePathOf(group, replica));
            }

            return store;
        }
        catch (Exception)
        {
            store.Dispose();
            throw;
        }
    }

    public void NoteDamage(GroupId group, ReplicaId replica)
    {
        if (files.DirectoryExists(PathOf(group, replica)))
        {
            files.Open(DamagePathOf(group, replica), FileOpening.Create).Dispose();
            files.SyncDirectory(PathOf(group, replica));
        }
    }

    public void Configure(bool isOnlyCopy) => shared?.IsOnlyCopy = isOnlyCopy;

    public void Delete(GroupId group, ReplicaId replica) => ReplicaStore.Delete(files, PathOf(group, replica));

    public void SetAside(GroupId group, ReplicaId replica)
    {
        var earlier = ListAside().FindAll(aside => aside.Group == group).ConvertAll(static aside => aside.Path);
        var isFirst = !earlier.Exists(static path => Path.GetExtension(path) == FirstAside);
        if (!isFirst)
        {
            earlier.FindAll(static path => Path.GetExtension(path) == LaterAside).ForEach(files.DeleteDirectory);
        }

        // If the rows are missing, an empty directory records the loss.
        var rows = PathOf(group, replica);
        files.CreateDirectory(rows);
        files.Rename(rows, rows + (isFirst ? FirstAside : LaterAside));
        files.SyncDirectory(directory);
    }

    public void SetAsideAndEmpty(GroupId group, ReplicaId replica)
    {
        SetAside(group, replica);
        files.CreateDirectory(PathOf(group, replica));
        files.SyncDirectory(directory);
    }

    public IReadOnlyList<GroupId> ListSetAside() => [.. ListAside().Select(static aside => aside.Group).Distinct()];

    // The first rows go last, so that a crash does not make room for a third directory.
    public void DeleteSetAside(GroupId group)
    {
        var asides = ListAside().Where(aside => aside.Group == group).Select(static aside => aside.Path);
        foreach (var path in asides.OrderBy(static path => Path.GetExtension(path) == FirstAside))
        {
            files.DeleteDirectory(path);
        }
    }

    public IReplicaInstall BeginInstall(GroupId group, ReplicaId replica) =>
        ReplicaInstall.Begin(files, PathOf(group, replica), options, shared);

    private List<(GroupId Group, string Path)> ListAside()
    {
        var found = new List<(GroupId, string)>();
        foreach (var path in files.Directories(directory))
        {
            if (Path.GetExtension(path) is FirstAside or LaterAside
                && TryParse(Path.GetFileNameWithoutExtension(path), out var replica))
            {
                found.Add((replica.Group, path));
            }
        }

        return found;
    }

    private string DamagePathOf(GroupId group, ReplicaId replica) =>
        Path.Combine(PathOf(group, replica), StorePaths.DamageName);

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
