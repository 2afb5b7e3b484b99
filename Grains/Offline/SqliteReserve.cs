using Microsoft.Extensions.Logging;
using TimeMachine.Storage.Files;

namespace TimeMachine.Grains.Offline;

/// <summary>A file of zeros beside the SQLite database. It keeps room for the starts of a node whose disk is full.
/// </summary>
/// <remarks>A start must write to the database, and SQLite needs new files even to read it. Each start takes only a
/// part of the reserve, because checkpoints and other programs may use up what SQLite leaves. A reserve that cannot be
/// written for another reason than a full disk is no obstacle: SQLite then reports its own errors.</remarks>
public sealed partial class SqliteReserve(string sqlFile, ILogger log)
{
    /// <summary>Several times what a start needs.</summary>
    private const int StartBytes = 512 << 10;

    private const int WholeBytes = 16 * StartBytes;
    private const int WriteBytes = 64 << 10;
    private static readonly RealFileSystem Disk = RealFileSystem.EndingTheProcess();
    private long _heldBytes;

    /// <summary>Whether the last <see cref="Refill"/> has found no room for the whole reserve and one start.</summary>
    public bool IsDiskFull { get; private set; }

    /// <summary>Whether a start would find enough room.</summary>
    public bool AllowsStart => !IsDiskFull || _heldBytes >= StartBytes;

    /// <summary>Names the disk, and the remedy.</summary>
    public string Shortage => $"The disk of '{sqlFile}' is full. Free at least {(WholeBytes >> 20) + 1} MiB on it.";

    private string FullPath => sqlFile + "-reserve";

    /// <summary>Gives up as much of the reserve as the disk lacks for one start.</summary>
    public void MakeRoom()
    {
        // Until the database is known to be ours, no file is created beside it.
        if (File.Exists(FullPath))
        {
            Change(static file =>
            {
                TryExtend(file, file.Length + StartBytes);
                file.SetLength(Math.Max(0, file.Length - StartBytes));
            });
        }
    }

    /// <summary>Makes the reserve whole if that leaves room for a start. Otherwise, it stays as it is.</summary>
    public void Refill() => Change(file =>
    {
        var before = file.Length;

        // A write that must fail would first take the last free blocks from SQLite, which may be using them.
        IsDiskFull = new DriveInfo(FullPath).AvailableFreeSpace < WholeBytes + StartBytes - before
            || !TryExtend(file, WholeBytes + StartBytes);
        _heldBytes = IsDiskFull ? Math.Min(before, WholeBytes) : WholeBytes;
        file.SetLength(_heldBytes);
    });

    /// <summary>Only a write shows the room that quotas and the blocks for root leave to this process.</summary>
    private static bool TryExtend(IStorageFile file, long bytes)
    {
        var zeros = new byte[WriteBytes];
        try
        {
            for (var offset = file.Length; offset < bytes; offset += WriteBytes)
            {
                file.Write(offset, zeros);
            }

            return true;
        }
        catch (StorageFullException)
        {
            return false;
        }
    }

    private void Change(Action<IStorageFile> change)
    {
        try
        {
            using var file = Disk.Open(FullPath, FileOpening.ReadWrite);
            change(file);
        }
        catch (StorageFullException)
        {
            (IsDiskFull, _heldBytes) = (true, 0);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or ArgumentException)
        {
            IsDiskFull = false;
            LogNotWritten(log, FullPath, error.Message);
        }
    }

    [LoggerMessage(LogLevel.Warning, "{File} cannot be written, so a full disk may prevent the next start: {Reason}")]
    private static partial void LogNotWritten(ILogger log, string file, string reason);
}
