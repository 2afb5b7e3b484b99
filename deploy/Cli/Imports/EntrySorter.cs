using TimeMachine.Cli.Files;

namespace TimeMachine.Cli.Imports;

/// <summary>Sorts any number of entries by a key, with a merge sort in a temporary file. Entries with equal keys keep
/// their order.</summary>
/// <remarks>Memory holds the keys of one run while entries are added, and one key of each run while they are read.
/// </remarks>
internal sealed class EntrySorter : IDisposable
{
    private const int SlotBytes = 2 * sizeof(long);

    /// <summary>Reads jump around in the file, so most of a larger buffer would be wasted.</summary>
    private const int BufferBytes = 1024;

    private readonly int _runEntriesMax;
    private readonly FileStream _file;
    private readonly BinaryWriter _writer;
    private readonly List<Slot> _open = [];
    private readonly List<Run> _runs = [];

    /// <summary>All entries of a file have the same columns.</summary>
    private string[]? _columns;

    public EntrySorter(int runEntriesMax = 65_536)
    {
        var options = PrivateFile.OptionsFor(FileMode.CreateNew);
        options.Options = FileOptions.DeleteOnClose;
        options.BufferSize = BufferBytes;
        _runEntriesMax = runEntriesMax;
        _file = new FileStream(Path.Combine(Path.GetTempPath(), $"tm-import-{Path.GetRandomFileName()}"), options);
        _writer = new BinaryWriter(_file);
    }

    public void Add(long key, Entry entry)
    {
        _columns = entry.Columns;
        _open.Add(new Slot(key, _file.Position));
        _writer.Write(entry.Place);
        _writer.Write(entry.Fields.Count);
        foreach (var (name, value) in entry.Fields)
        {
            _writer.Write(name);
            _writer.Write(value);
        }

        if (_open.Count == _runEntriesMax)
        {
            EndRun();
        }
    }

    /// <summary>Returns the entries in order. No entry may be added afterwards.</summary>
    public IEnumerable<Entry> Read()
    {
        EndRun();
        using var reader = new BinaryReader(_file, Input.Utf8, leaveOpen: true);
        var heads = new PriorityQueue<Run, Slot>(Comparer<Slot>.Create(Compare));
        _runs.ForEach(Enqueue);
        while (heads.TryDequeue(out var run, out var slot))
        {
            _file.Position = slot.Position;
            yield return ReadEntry(reader);
            Enqueue(run with { Start = run.Start + SlotBytes });
        }

        void Enqueue(Run rest)
        {
            if (rest.Start < rest.End)
            {
                _file.Position = rest.Start;
                heads.Enqueue(rest, new Slot(reader.ReadInt64(), reader.ReadInt64()));
            }
        }
    }

    public void Dispose()
    {
        _writer.Dispose();
        _file.Dispose();
    }

    private static int Compare(Slot one, Slot other) => (one.Key, one.Position).CompareTo((other.Key, other.Position));

    /// <summary>Writes the sorted slots of the run after its entries.</summary>
    private void EndRun()
    {
        var start = _file.Position;
        _open.Sort(Compare);
        foreach (var slot in _open)
        {
            _writer.Write(slot.Key);
            _writer.Write(slot.Position);
        }

        _runs.Add(new Run(start, _file.Position));
        _open.Clear();
    }

    private Entry ReadEntry(BinaryReader reader)
    {
        var entry = new Entry(reader.ReadString(), []) { Columns = _columns };
        for (var left = reader.ReadInt32(); left > 0; left--)
        {
            var name = reader.ReadString();
            entry.Fields[name] = reader.ReadString();
        }

        return entry;
    }

    /// <summary>The key of an entry, and its position in the file.</summary>
    private readonly record struct Slot(long Key, long Position);

    /// <summary>The positions of the sorted slots of a run that are still unread.</summary>
    private readonly record struct Run(long Start, long End);
}
