using System.Security.Cryptography;
using Microsoft.Extensions.Logging;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Offline;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Links;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Plans;

/// <summary>Prepares the plan's file of a local node. It combines that file, its copy on the node's disk, and an
/// <see cref="OldSqlFile"/>. One of them is enough, so a start can be interrupted at any point.</summary>
/// <remarks>The copy cannot replace the file, because only the file reveals that the disk was put back from an older
/// copy. Format: docs/formats/local-directory.md.</remarks>
internal sealed partial class PlanStart(SiloSettings settings, ILogger log)
{
    /// <summary>A disk with less free space counts as full.</summary>
    private const long FreeBytesMin = 1 << 20;

    /// <summary>The node's data directory is <c>node1/data</c> in this one.</summary>
    public string Directory { get; } = Path.GetFullPath(Path.Combine(settings.Node.DataDirectory, "..", ".."));

    public string Shortage => $"The disk of '{Directory}' is full. Free some space on it.";

    private string FullPath => Path.Combine(Directory, PlanRecord.FileName);

    /// <summary>Returns whether <see cref="PrepareAsync"/> failed because the disk is full.</summary>
    public static bool IsOfFullDisk(Exception error) => PlanRecord.IsDiskFull(error)
        || (error is IOException { InnerException: { } cause } && SqlErrors.IsOfDisk(cause));

    /// <summary>No other process may be using the node's disk.</summary>
    /// <exception cref="SqlMismatchException">The plan is lost, or a file has a newer format.</exception>
    /// <exception cref="IOException">A file cannot be read or written.</exception>
    public async Task<PlanRecord> PrepareAsync(CancellationToken cancellation)
    {
        var isUsed = ClusterCopy.IsUsed(settings.Node.DataDirectory);
        var (own, copy) = ReadFiles(isUsed);
        var sqlFile = new OldSqlFile(Directory, settings.Cluster.Id, log);
        var old = await sqlFile.TryReadAsync(copy, cancellation);
        var record = Combine(old, own, copy);
        if (record.Plan is null && (isUsed || sqlFile.MayBeIntact))
        {
            throw Refusal(sqlFile);
        }

        if (sqlFile.MayBeIntact)
        {
            LogNotConverted(log, sqlFile.FullPath, sqlFile.Error!.Message);
        }

        try
        {
            if (old is not null || (record.Plan is not null && !ReferenceEquals(record.Plan, own?.Plan)))
            {
                record.Write(Directory);
            }
        }
        catch (IOException error) when (PlanRecord.IsDiskFull(error) && (copy is not null || old?.RouteKeys.Count > 0))
        {
            // The files from which the record was built are kept, and the next change of the plan writes all of it. A
            // disk without a copy may be in format 1, whose conversion must not encrypt with a key that only this
            // process has.
            LogDiskFull(log, Shortage);
            return record;
        }

        if (isUsed && old is null && own is null && sqlFile.Error is null)
        {
            LogWrittenAgain(log, FullPath);
        }

        // An inspection keeps the file, because the directory's application may be an older version that needs it.
        if (settings.Use != NodeUse.Inspection)
        {
            sqlFile.Remove();
        }

        if (IsDiskFull())
        {
            LogDiskFull(log, Shortage);
        }

        return record;
    }

    private static PlanRecord Combine(PlanRecord? old, PlanRecord? own, ClusterCopy? copy)
    {
        // No key is dropped, even that of another cluster: it may be the only copy.
        var oldKeys = old?.RouteKeys ?? [];
        var keys = (own?.RouteKeys ?? []).Except(oldKeys).Concat(oldKeys).DefaultIfEmpty(Draw()).ToList();

        var stored = old?.Plan is null ? own : old;
        if (old?.Plan is { } ofSilo && own?.Plan is { } ofNode && old.Identity == own.Identity)
        {
            stored = old with { Plan = Merge(ofSilo, ofNode) };
        }

        if (copy is null)
        {
            return new PlanRecord(stored?.Identity ?? Draw(), keys, stored?.Plan);
        }

        var plan = stored?.Identity == copy.Identity ? stored.Plan : null;
        return new PlanRecord(copy.Identity, keys, PlanMerge.Of(plan, copy.Plan));
    }

    /// <summary>Either plan may be the later one. The log marks change within a revision, and must never decrease.
    /// </summary>
    private static ClusterPlan Merge(ClusterPlan one, ClusterPlan other)
    {
        var merged = PlanMerge.Of(one, other);
        foreach (var node in one.Nodes.Concat(other.Nodes))
        {
            if (merged.Find(node.Name) is { } known
                && (known.Disk == 0 || (known.Disk == node.Disk && known.Batch < node.Batch)))
            {
                merged = PlanChange.NoteDisk(merged, node.Name, node.Disk, node.Batch);
            }
        }

        return merged;
    }

    private static string Draw() => Convert.ToBase64String(RandomNumberGenerator.GetBytes(ClusterSecret.SecretBytes));

    private Exception Refusal(OldSqlFile sqlFile)
    {
        if (sqlFile.Error is { } error && SqlErrors.IsOfDisk(error) && IsDiskFull())
        {
            return new IOException(Shortage, error);
        }

        var copy = $"its copy 'cluster' in '{settings.Node.DataDirectory}'";
        var cause = File.Exists(sqlFile.FullPath)
            ? $"The plan in '{sqlFile.FullPath}' cannot be used, and {copy} is damaged or missing. "
                + (sqlFile.Error?.Message ?? "The database has no plan.")
            : $"Both '{FullPath}' and {copy} are damaged or missing.";
        var remedy = sqlFile.MayBeIntact
            ? "Remove the cause of this error, and start again."
            : "Put one of the two files back from a copy of the directory, or move the directory away and restore a "
                + "backup.";
        return new SqlMismatchException($"{cause} Nothing was changed. {remedy}");
    }

    private bool IsDiskFull()
    {
        try
        {
            return new DriveInfo(Directory).AvailableFreeSpace < FreeBytesMin;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            // Some paths have no drive, such as a share on Windows. A failed write still reports a full disk.
            return false;
        }
    }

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

    [LoggerMessage(LogLevel.Warning, "{File} cannot be read now, so a later start will convert it. {Reason}")]
    private static partial void LogNotConverted(ILogger log, string file, string reason);

    [LoggerMessage(LogLevel.Warning, "{Shortage}")]
    private static partial void LogDiskFull(ILogger log, string shortage);
}
