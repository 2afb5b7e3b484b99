using System.Text;

namespace TimeMachine.Grains.Backups;

/// <summary>Lets one process at a time work on a series of backups, because they may share its directory. The system
/// releases the lock when the process ends.</summary>
/// <remarks>Format: docs/formats/backup.md.</remarks>
public sealed class SeriesLock : IDisposable
{
    /// <summary>The errors of a locked file on Linux, macOS and Windows.</summary>
    private static readonly int[] LockedErrors = [11, 35, unchecked((int)0x80070020)];

    private readonly FileStream _file;

    private SeriesLock(FileStream file) => _file = file;

    /// <summary>The lock file's modification time: that of the series' start, or of its last loss.</summary>
    internal DateTimeOffset WrittenAt => File.GetLastWriteTimeUtc(_file.SafeFileHandle);

    public void Dispose() => _file.Dispose();

    /// <returns>Null if another process has the lock.</returns>
    internal static SeriesLock? TryTake(string path)
    {
        try
        {
            return new SeriesLock(BackupDraft.OpenPrivate(path, FileMode.OpenOrCreate, FileShare.None));
        }
        catch (IOException error) when (LockedErrors.Contains(error.HResult))
        {
            return null;
        }
    }

    /// <summary>Returns whether the last backup had this <see cref="BackupResult.LossSum"/>. Damage to the file at
    /// worst keeps one backup more.</summary>
    internal bool HasSeen(long lossSum)
    {
        var expected = TextOf(lossSum);
        var found = new byte[expected.Length];
        return RandomAccess.Read(_file.SafeFileHandle, found, fileOffset: 0) > 0 && found.SequenceEqual(expected);
    }

    internal void NoteSeen(long lossSum) => RandomAccess.Write(_file.SafeFileHandle, TextOf(lossSum), fileOffset: 0);

    private static byte[] TextOf(long lossSum) => Encoding.ASCII.GetBytes($"losses {lossSum:x16}");
}
