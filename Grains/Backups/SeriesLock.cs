using System.Globalization;
using System.Text;

namespace TimeMachine.Grains.Backups;

/// <summary>Lets one node at a time work on a series of backups, because nodes may share its directory. The system
/// releases the lock when the process ends.</summary>
/// <remarks>Format: docs/formats/backup.md.</remarks>
internal sealed class SeriesLock(FileStream file) : IDisposable
{
    private const int DigitCount = 10;

    /// <summary>The errors of a locked file on Linux, macOS and Windows.</summary>
    private static readonly int[] LockedErrors = [11, 35, unchecked((int)0x80070020)];

    /// <summary>The lock file's modification time: that of the series' start, or of its last recovery.</summary>
    public DateTimeOffset WrittenAt => File.GetLastWriteTimeUtc(file.SafeFileHandle);

    /// <returns>Null if another node has the lock.</returns>
    public static SeriesLock? TryTake(string path)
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

    /// <summary>Returns the number of recoveries that the series has seen. A damaged number counts as 0, which at
    /// worst keeps one backup more.</summary>
    public int ReadRecoveryCount()
    {
        Span<byte> digits = stackalloc byte[DigitCount];
        var length = RandomAccess.Read(file.SafeFileHandle, digits, fileOffset: 0);
        return int.TryParse(digits[..length], NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            ? count
            : 0;
    }

    public void WriteRecoveryCount(int count)
    {
        var digits = count.ToString(CultureInfo.InvariantCulture).PadLeft(DigitCount, '0');
        RandomAccess.Write(file.SafeFileHandle, Encoding.ASCII.GetBytes(digits), fileOffset: 0);
    }

    public void Dispose() => file.Dispose();
}
