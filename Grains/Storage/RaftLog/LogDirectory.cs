using System.Globalization;
using TimeMachine.Core.Log;
using TimeMachine.Core.Loop;
using TimeMachine.Storage.Files;

namespace TimeMachine.Storage.RaftLog;

/// <summary>The segment files of one node's log. Performs the writes that <see cref="NodeLog"/> requests. A slot is a
/// file, named <c>00000.log</c> and up.</summary>
/// <remarks>
/// One thread writes and syncs, another prepares slots, and any thread may read. A failed write or sync must end the
/// process: see <see cref="LogWriter"/>.
/// </remarks>
public sealed class LogDirectory : IDisposable
{
    private const string Suffix = ".log";
    private const string Unfinished = ".new";
    private const string Aside = "set-aside-";
    private const int ZeroSyncBytes = 2 << 20;

    /// <summary>Linux caches a file in units as large as its writes, and each sync of the log visits a whole unit.
    /// </summary>
    private const int ZeroBytes = 32 * 1024;

    private readonly IFileSystem _files;
    private readonly string _path;
    private readonly Lock _gate = new();
    private readonly Dictionary<int, IStorageFile> _open = [];
    private volatile int _segmentBytes;

    private LogDirectory(IFileSystem files, string path, int segmentBytes)
    {
        _files = files;
        _path = path;
        _segmentBytes = segmentBytes;
    }

    /// <summary>Opens or creates the log's directory, and deletes slots whose preparation did not finish.</summary>
    public static LogDirectory Open(IFileSystem files, string path, int segmentBytes)
    {
        ArgumentNullException.ThrowIfNull(files);
        files.CreateDirectory(path);
        var directory = new LogDirectory(files, path, segmentBytes);
        try
        {
            directory.OpenSlots();
            return directory;
        }
        catch (Exception)
        {
            directory.Dispose();
            throw;
        }
    }

    /// <summary>Whether a directory contains slots, damaged ones included.</summary>
    public static bool HasSlots(IFileSystem files, string path)
    {
        ArgumentNullException.ThrowIfNull(files);
        return files.Files(path).Any(static file => SlotOf(file) is not null);
    }

    /// <summary>Syncs and reads every slot, so that recovery sees only durable data.</summary>
    /// <returns>The content of the slots. The caller must dispose of it.</returns>
    /// <exception cref="IOException">A slot cannot be read.</exception>
    public SegmentImages ReadImages()
    {
        var images = new SegmentImages();
        try
        {
            foreach (var (slot, file) in _open.OrderBy(static pair => pair.Key))
            {
                file.Sync();
                images.Add(slot, file);
            }

            return images;
        }
        catch (Exception)
        {
            images.Dispose();
            throw;
        }
    }

    /// <summary>Moves all slots into a new subdirectory, where they are never overwritten.</summary>
    public void SetAside()
    {
        var slots = _files.Files(_path).Where(static file => SlotOf(file) is not null).ToList();
        if (slots.Count == 0)
        {
            return;
        }

        Dispose();
        var number = 1;
        while (_files.DirectoryExists(AsidePath(number)))
        {
            number++;
        }

        var aside = AsidePath(number);
        _files.CreateDirectory(aside);
        slots.ForEach(slot => _files.Rename(slot, Path.Combine(aside, Path.GetFileName(slot))));
        _files.SyncDirectory(aside);
        _files.SyncDirectory(_path);
    }

    /// <summary>Fills a slot's file with zeros and syncs it, so that no append fails on a full disk.</summary>
    /// <returns>False if the disk has no room; the partial file is then removed.</returns>
    public bool TryPrepare(int slot)
    {
        var path = PathOf(slot);
        var unfinished = path + Unfinished;
        try
        {
            using (var file = _files.Open(unfinished, FileOpening.Create))
            {
                WriteZeros(file, _segmentBytes);
            }

            _files.Rename(unfinished, path);
            _files.SyncDirectory(_path);
        }
        catch (StorageFullException)
        {
            _files.DeleteFile(unfinished);
            return false;
        }

        var opened = _files.Open(path, FileOpening.ReadWrite);
        lock (_gate)
        {
            if (_open.Remove(slot, out var old))
            {
                old.Dispose();
            }

            _open.Add(slot, opened);
        }

        return true;
    }

    /// <inheritdoc cref="IGrowingDisk.TryResizeLog"/>
    public bool TryResize(int segmentBytes)
    {
        // A truncated file stays as it is, so that each recovery finds the damage.
        var lengths = ListLengths().FindAll(slot => slot.Bytes >= _segmentBytes && slot.Bytes < segmentBytes);
        try
        {
            lengths.ForEach(slot => Change(slot.Path, file => WriteZeros(file, segmentBytes)));
        }
        catch (StorageFullException)
        {
            // The stores and the application need the room more than an unusable part of the log.
            lengths.ForEach(slot => TryShorten(slot.Path, slot.Bytes));
            return false;
        }

        _segmentBytes = segmentBytes;
        return true;
    }

    /// <summary>Performs one write of a batch.</summary>
    public void Write(in LogOperation operation)
    {
        Invariant.Require(operation.Kind == LogOperationKind.Write);
        Invariant.Require(operation.Offset + operation.Bytes.Length <= _segmentBytes);
        FileOf(operation.Slot).Write(operation.Offset, operation.Bytes.Span);
    }

    /// <summary>Makes a slot's writes durable.</summary>
    public void Sync(int slot) => FileOf(slot).Sync();

    /// <summary>Reads a record's bytes. The caller must verify them.</summary>
    /// <returns>False if the slot no longer holds these bytes.</returns>
    /// <exception cref="IOException">The read failed, which says nothing about the bytes.</exception>
    public bool TryRead(in LogLocation location, Span<byte> into)
    {
        IStorageFile? file;
        lock (_gate)
        {
            _open.TryGetValue(location.Slot, out file);
        }

        return file is not null && file.Read(location.Offset, into[..location.Length]) == location.Length;
    }

    /// <summary>Like <see cref="TryRead"/>, but bypasses the system's cache where that is possible.</summary>
    public bool TryReadUncached(in LogLocation location, Span<byte> into)
    {
        FileOf(location.Slot).Evict(location.Offset, location.Length);
        return TryRead(location, into);
    }

    /// <summary>Overwrites a free slot with zeros in place, which needs no free space. Writes only where it is not zero
    /// yet, and syncs in steps.</summary>
    public void Wipe(int slot)
    {
        var file = FileOf(slot);
        var bytes = new byte[ZeroBytes];
        var unsyncedBytes = 0;
        for (var offset = 0L; offset < file.Length; offset += ZeroBytes)
        {
            var found = ReadToWipe(file, offset, bytes);
            if (found.ContainsAnyExcept((byte)0))
            {
                found.Clear();
                file.Write(offset, found);
                unsyncedBytes += found.Length;
            }

            if (unsyncedBytes >= ZeroSyncBytes)
            {
                file.Sync();
                unsyncedBytes = 0;
            }
        }

        file.Sync();
    }

    public void Dispose()
    {
        foreach (var file in _open.Values)
        {
            file.Dispose();
        }

        _open.Clear();
    }

    /// <summary>A bad sector counts as not zero, because writing it makes the device replace it.</summary>
    private static Span<byte> ReadToWipe(IStorageFile file, long offset, byte[] bytes)
    {
        try
        {
            return bytes.AsSpan(0, file.Read(offset, bytes));
        }
        catch (IOException error) when (BadSector.IsCauseOf(error))
        {
            bytes[0] = byte.MaxValue;
            return bytes.AsSpan(0, (int)Math.Min(bytes.Length, file.Length - offset));
        }
    }

    private void OpenSlots()
    {
        foreach (var file in _files.Files(_path))
        {
            if (file.EndsWith(Unfinished, StringComparison.Ordinal))
            {
                _files.DeleteFile(file);
            }
            else if (SlotOf(file) is { } slot)
            {
                _open.Add(slot, _files.Open(file, FileOpening.ReadWrite));
            }
        }

        _files.SyncDirectory(_path);

        // Syncs the parent too: otherwise a power loss could remove the whole directory.
        _files.SyncDirectory(Path.GetDirectoryName(Path.GetFullPath(_path))!);
    }

    private IStorageFile FileOf(int slot)
    {
        lock (_gate)
        {
            var isOpen = _open.TryGetValue(slot, out var file);
            Invariant.Require(isOpen);
            return file!;
        }
    }

    private List<(string Path, long Bytes)> ListLengths()
    {
        List<IStorageFile> files;
        lock (_gate)
        {
            files = [.. _open.Values];
        }

        return files.ConvertAll(static file => (file.Path, file.Length));
    }

    /// <summary>Linux reports a failed write once to each handle. On the writer's handle, a sync of this thread could
    /// take that error, and the writer would report a lost batch as durable.</summary>
    private void Change(string path, Action<IStorageFile> change)
    {
        using var file = _files.Open(path, FileOpening.ReadWrite);
        change(file);
    }

    /// <returns>False if even this needs room, as with copy-on-write. A slot may be longer than its segments.</returns>
    private bool TryShorten(string path, long bytes)
    {
        try
        {
            Change(path, file => file.SetLength(bytes));
            return true;
        }
        catch (StorageFullException)
        {
            return false;
        }
    }

    /// <summary>Extends a file. Syncs in steps: one large sync would delay the log's own syncs, and so all jobs.
    /// </summary>
    private static void WriteZeros(IStorageFile file, int fileBytes)
    {
        var zeros = new byte[Math.Min(ZeroBytes, fileBytes)];
        for (var offset = (int)file.Length; offset < fileBytes; offset += zeros.Length)
        {
            file.Write(offset, zeros.AsSpan(0, Math.Min(zeros.Length, fileBytes - offset)));
            if ((offset + zeros.Length) % ZeroSyncBytes == 0 || offset + zeros.Length >= fileBytes)
            {
                file.Sync();
            }
        }
    }

    private string AsidePath(int number) =>
        Path.Combine(_path, Aside + number.ToString(CultureInfo.InvariantCulture));

    private string PathOf(int slot) =>
        Path.Combine(_path, slot.ToString("D5", CultureInfo.InvariantCulture) + Suffix);

    internal static int? SlotOf(string file)
    {
        var name = Path.GetFileName(file);
        return name.EndsWith(Suffix, StringComparison.Ordinal)
            && int.TryParse(name[..^Suffix.Length], NumberStyles.None, CultureInfo.InvariantCulture, out var slot)
            && slot < LogRecovery.SlotsLimit
            ? slot
            : null;
    }
}
