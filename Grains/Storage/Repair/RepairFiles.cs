using System.Globalization;
using System.Text;
using TimeMachine.Core.Node;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.RaftLog;

namespace TimeMachine.Storage.Repair;

/// <summary>The directories in which a repair builds the new files and keeps the old ones, and the switch between the
/// two. The data directory and the log directory each have one, because they may be on different volumes.</summary>
/// <remarks>The new identity commits a repair. No node starts from then until the switch has ended, and older
/// versions refuse the log that does not match it. Format: docs/formats/repair.md.</remarks>
internal sealed class RepairFiles
{
    /// <summary>The suffix with which a node sets damaged rows aside.</summary>
    public const string AsideSuffix = ".damaged";

    private const string Prefix = "repair-";
    private const string New = "new";
    private readonly IFileSystem _files;
    private readonly RepairOptions _options;

    /// <summary>Chooses the directories of an unfinished repair, or else unused ones.</summary>
    public RepairFiles(IFileSystem files, RepairOptions options)
    {
        _files = files;
        _options = options;
        var number = 1 + files.Directories(options.DataDirectory).Concat(files.Directories(options.LogDirectory))
            .Select(NumberOf)
            .DefaultIfEmpty()
            .Max();
        var isUnfinished = files.DirectoryExists(Path.Combine(options.DataDirectory, NameOf(number - 1), New));
        var name = NameOf(isUnfinished ? number - 1 : number);
        Kept = Path.Combine(options.DataDirectory, name);
        KeptLog = Path.Combine(options.LogDirectory, name);
    }

    /// <summary>The directory of the damaged stores and of the report.</summary>
    public string Kept { get; }

    public string KeptLog { get; }

    public string Report => Path.Combine(Kept, "report.txt");

    public string Scratch => Path.Combine(Work, "scratch");

    public string NewStores => Path.Combine(Work, "store");

    public string NewLog => Path.Combine(KeptLog, New);

    /// <summary>Whether an earlier process has committed a repair, and has not finished the switch.</summary>
    public bool IsCommitted => IdentityFile.Read(_files, Work, out _) is { } planned
        && (HasOldFiles || IdentityFile.Read(_files, _options.DataDirectory, out _) == planned);

    private bool HasOldFiles => _files.Directories(Kept).Count > 1 || LogDirectory.HasSlots(_files, KeptLog);

    private string Work => Path.Combine(Kept, New);

    /// <summary>While this file exists, the log directory has only old slots.</summary>
    private string OldLogMark => Path.Combine(Work, "old-log");

    public void Begin()
    {
        _files.CreateDirectory(NewStores);
        WriteFile(OldLogMark, "");
        Sync(Work, Kept, _options.DataDirectory);
    }

    /// <summary>Removes the files of a repair that was not committed. They are all new.</summary>
    public void Discard()
    {
        Invariant.Require(!HasOldFiles);
        _files.DeleteDirectory(KeptLog);
        _files.DeleteDirectory(Kept);
    }

    public void Commit(NodeIdentity identity, string report)
    {
        _files.DeleteDirectory(Scratch);
        WriteFile(Report, report);
        IdentityFile.Write(_files, Work, identity);
        Sync(NewStores, Work, Kept, NewLog, KeptLog, _options.LogDirectory);
        IdentityFile.Write(_files, _options.DataDirectory, identity);
    }

    /// <summary>Puts the new files in place. After a crash at any point, the next call continues.</summary>
    public void Switch()
    {
        // An earlier process may have been killed before it made the identity durable.
        Sync(_options.DataDirectory);
        _files.CreateDirectory(_options.StoreDirectory);
        foreach (var store in _files.Directories(NewStores))
        {
            Replace(store);
        }

        if (_files.FileExists(OldLogMark))
        {
            MoveSlots(_options.LogDirectory, KeptLog);
            _files.DeleteFile(OldLogMark);
            Sync(Work);
        }

        MoveSlots(NewLog, _options.LogDirectory);
        _files.DeleteDirectory(NewLog);

        // The rename ends the repair in one step. A partly deleted directory would look like an uncommitted one.
        _files.Rename(Work, Work + ".done");
        Sync(Kept);
        _files.DeleteDirectory(Work + ".done");
    }

    public string ReadReport()
    {
        using var file = _files.Open(Report, FileOpening.Read);
        var bytes = new byte[file.Length];
        return Encoding.UTF8.GetString(bytes, 0, file.Read(0, bytes));
    }

    private static string NameOf(int number) => Prefix + number.ToString(CultureInfo.InvariantCulture);

    private static int NumberOf(string path) => Path.GetFileName(path) is var name
        && name.StartsWith(Prefix, StringComparison.Ordinal)
        && int.TryParse(name[Prefix.Length..], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : 0;

    private void Replace(string newStore)
    {
        var name = Path.GetFileName(newStore);
        foreach (var oldName in new[] { name, name + AsideSuffix })
        {
            if (_files.DirectoryExists(Path.Combine(_options.StoreDirectory, oldName)))
            {
                _files.Rename(Path.Combine(_options.StoreDirectory, oldName), Path.Combine(Kept, oldName));
            }
        }

        Sync(Kept, _options.StoreDirectory);
        _files.Rename(newStore, Path.Combine(_options.StoreDirectory, name));
        Sync(_options.StoreDirectory, NewStores);
    }

    /// <summary>A new log has its epochs in the order of its slots, so the newest one arrives last.</summary>
    private void MoveSlots(string from, string to)
    {
        foreach (var slot in _files.Files(from).Where(static file => LogDirectory.SlotOf(file) is not null))
        {
            _files.Rename(slot, Path.Combine(to, Path.GetFileName(slot)));
            Sync(to, from);
        }
    }

    private void WriteFile(string path, string text)
    {
        using var file = _files.Open(path, FileOpening.Create);
        file.Write(0, Encoding.UTF8.GetBytes(text));
        file.Sync();
    }

    private void Sync(params string[] directories) => Array.ForEach(directories, _files.SyncDirectory);
}
