using System.Security.Cryptography;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Offline;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Children;

/// <summary>Prepares the plan's file of a local node. It combines that file, its copy on the node's disk, and an
/// <see cref="OldSqlFile"/>. One of them is enough, so a start can be interrupted at any point.</summary>
/// <remarks>The copy cannot replace the file, because only the file reveals that the disk was put back from an older
/// copy. Format: docs/formats/local-directory.md.</remarks>
internal sealed partial class PlanStart(SiloSettings settings, ILogger log)
{
    /// <summary>The node's data directory is <c>node1/data</c> in this one.</summary>
    public string Directory { get; } = Path.GetFullPath(Path.Combine(settings.Node.DataDirectory, "..", ".."));

    private string FullPath => Path.Combine(Directory, PlanRecord.FileName);

    /// <summary>No other process may have the node's disk.</summary>
    /// <exception cref="SqlMismatchException">The plan is lost, or a file has a newer format.</exception>
    /// <exception cref="IOException">A file cannot be read or written.</exception>
    public async Task<PlanRecord> PrepareAsync(CancellationToken cancellation)
    {
        var isUsed = ClusterCopy.IsUsed(settings.Node.DataDirectory);
        var (own, copy) = ReadFiles(isUsed);
        var sqlFile = new OldSqlFile(Directory, settings.Cluster.Id, log);
        var old = await sqlFile.TryReadAsync(copy, cancellation);
        var record = Combine(old, own, copy);
        if (isUsed && record.Plan is null)
        {
            throw new SqlMismatchException(
                $"Both '{FullPath}' and its copy 'cluster' in '{settings.Node.DataDirectory}' are damaged or missing. "
                + "Nothing was changed. Put one of the two files back from a copy of the directory, or move the "
                + "directory away and restore a backup.");
        }

        if (old is not null || (record.Plan is not null && !ReferenceEquals(record.Plan, own?.Plan)))
        {
            record.Write(Directory);
        }

        if (isUsed && old is null && own is null)
        {
            LogWrittenAgain(log, FullPath);
        }

        // The directory's application may have a version that needs the file.
        if (settings.Use != NodeUse.Inspection)
        {
            sqlFile.Remove();
        }

        return record;
    }

    private static PlanRecord Combine(PlanRecord? old, PlanRecord? own, ClusterCopy? copy)
    {
        // No key is dropped, even that of another cluster: it may be the only copy.
        var oldKeys = old?.RouteKeys ?? [];
        var keys = (own?.RouteKeys ?? []).Except(oldKeys).Concat(oldKeys).DefaultIfEmpty(Draw()).ToList();

        // A silo does not update the node's own file, which may then have a wrong mark of the log.
        var stored = old?.Plan is null ? own : old;
        if (copy is null)
        {
            return new PlanRecord(stored?.Identity ?? Draw(), keys, stored?.Plan);
        }

        var plan = stored?.Identity == copy.Identity ? stored.Plan : null;
        return new PlanRecord(copy.Identity, keys, PlanMerge.Of(plan, copy.Plan));
    }

    private static string Draw() => Convert.ToBase64String(RandomNumberGenerator.GetBytes(SqlSecrets.SecretBytes));

    private (PlanRecord? Own, ClusterCopy? Copy) ReadFiles(bool isUsed)
    {
        try
        {
            return (PlanRecord.Read(Directory), isUsed ? ClusterCopy.Read(settings.Node.DataDirectory) : null);
        }
        catch (InvalidDataException newer)
        {
            throw new SqlMismatchException(newer.Message);
        }
    }

    [LoggerMessage(
        LogLevel.Warning, "{File} was damaged or missing, so the node has written it again. It holds no jobs.")]
    private static partial void LogWrittenAgain(ILogger log, string file);
}
