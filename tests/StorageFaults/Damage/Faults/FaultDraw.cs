namespace TimeMachine.StorageFaults.Damage;

/// <summary>Chooses the damage of a case. It aims most faults at bytes that are in use.</summary>
/// <param name="disk">The intact disk.</param>
/// <param name="log">The map of its log.</param>
/// <param name="needed">The entries of the log that no checkpoint covers.</param>
/// <param name="dice">The case's choices.</param>
internal sealed class FaultDraw(TrialDisk disk, LogMap log, List<LogRecord> needed, Dice dice)
{
    /// <summary>The files that hold jobs get most of the cases.</summary>
    private static readonly FileKind[] Files =
    [
        .. Enum.GetValues<FileKind>(),
        .. Enumerable.Repeat(FileKind.LogSlot, 9),
        .. Enumerable.Repeat(FileKind.Data, 7),
        FileKind.Manifest,
        FileKind.Head,
        FileKind.Index,
    ];

    public Fault Draw()
    {
        var file = dice.OneOf(Files);
        while (true)
        {
            var (path, offset) = file == FileKind.LogSlot ? AimAtLog() : AimAt(file);
            var fault = Make(new Fault(file, dice.OneOf(Enum.GetValues<FaultKind>()), path, disk[path].Content)
            {
                Offset = offset,
            });
            if (!fault.Before.AsSpan().SequenceEqual(fault.After) && !IsUndetectable(fault))
            {
                return fault;
            }
        }
    }

    /// <summary>
    /// The only rule that leaves faults out. Only a later batch proves that a batch of the log was synced. If a silent
    /// fault destroys the newest batch together with acknowledged records, the log looks as if the node had crashed
    /// while it wrote them. One copy cannot tell the difference.
    /// </summary>
    private bool IsUndetectable(Fault fault) =>
        fault.IsSilent && fault.Touches(log.Batches[^1].Bytes)
        && log.Records.Exists(record => fault.Touches(record.Bytes));

    private static FileKind? KindOf(string path) => Path.GetFileName(path).Split('.') switch
    {
        [_, "log"] => FileKind.LogSlot,
        [_, "data", "z"] => FileKind.Data,
        [_, "head", "z"] => FileKind.Head,
        [_, "index", "z"] => FileKind.Index,
        [_, "keys"] => FileKind.Filter,
        [var name] when Enum.TryParse<FileKind>(name, ignoreCase: true, out var kind) => kind,
        _ => null,
    };

    private List<string> PathsOf(FileKind kind) => disk.Paths.FindAll(path => KindOf(path) == kind);

    private (string Path, int Offset) AimAt(FileKind kind)
    {
        // The larger of two files is hit, because a disk's faults are spread over its bytes.
        var paths = PathsOf(kind);
        string[] two = [dice.OneOf(paths), dice.OneOf(paths)];
        var path = dice.Percent(70) ? two.MaxBy(path => disk[path].Length)! : two[0];
        return (path, dice.Below(disk[path].Length));
    }

    private (string Path, int Offset) AimAtLog()
    {
        var roll = dice.Below(100);
        if (roll < 8)
        {
            return AimAt(FileKind.LogSlot);
        }

        var bytes = roll switch
        {
            < 14 => dice.OneOf(log.Batches).Bytes with { Start = 0, End = 64 },
            < 22 => dice.OneOf(log.Records.FindAll(static record => !record.IsEntry)).Bytes,
            < 65 when needed.Count > 0 => dice.OneOf(needed).Bytes,
            _ => dice.OneOf(log.Batches).Bytes,
        };
        return (bytes.Path, bytes.Start + dice.Below(bytes.Length));
    }

    private Fault Make(Fault aimed)
    {
        var bytes = aimed.Before;
        var size = aimed.Kind == FaultKind.Unreadable || dice.Percent(50) ? StoredFile.PageBytes : LogMap.SectorBytes;
        var start = aimed.Offset / size * size;
        var block = bytes[start..Math.Min(bytes.Length, start + size)];
        return aimed.Kind switch
        {
            FaultKind.Bit => Overwrite(aimed, aimed.Offset, [(byte)(bytes[aimed.Offset] ^ (1 << dice.Below(8)))]),
            FaultKind.Zeros => Overwrite(aimed, start, new byte[block.Length]),
            FaultKind.Garbage => Overwrite(aimed, start, dice.Bytes(block.Length)),
            FaultKind.Unreadable => Overwrite(aimed, start, Array.ConvertAll(block, static value => (byte)~value)),
            FaultKind.Misdirected => Misdirect(aimed, start, size),
            FaultKind.LostWrite => aimed with { After = LoseWrite(aimed) },
            FaultKind.Truncated => aimed with { After = bytes[..(dice.Percent(60) ? start : aimed.Offset)] },
            FaultKind.Appended => aimed with { After = [.. bytes, .. dice.Bytes(DrawLength(size))] },
            FaultKind.MissingFile => aimed,
            FaultKind.MissingDirectory => aimed with { Path = DrawDirectory(aimed.Path) },
            _ => throw new InvariantViolationException($"{aimed.Kind} is no kind of fault"),
        };
    }

    private int DrawLength(int size) => dice.Percent(50) ? size : 1 + dice.Below(size);

    private static Fault Overwrite(Fault aimed, int start, byte[] block)
    {
        var after = aimed.Before[..];
        block.AsSpan(0, Math.Min(block.Length, after.Length - start)).CopyTo(after.AsSpan(start));
        return aimed with { After = after };
    }

    /// <summary>The hardest case is the same place in another file of the same kind, whose checksums fit.</summary>
    private Fault Misdirect(Fault aimed, int start, int size)
    {
        var source = dice.Below(4) switch
        {
            0 => aimed.Path,
            1 => dice.OneOf(disk.Paths),
            _ => dice.OneOf(PathsOf(aimed.File)),
        };
        var bytes = disk[source].Content;
        var isSamePlace = source != aimed.Path && start < bytes.Length && dice.Percent(75);
        var from = isSamePlace ? start : dice.Below(bytes.Length + 1) / size * size;
        var block = new byte[size];
        bytes.AsSpan(from..Math.Min(bytes.Length, from + size)).CopyTo(block);
        return Overwrite(aimed, start, block) with { Source = $" from byte {from} of {disk.NameOf(source)}" };
    }

    /// <summary>A file that is replaced as a whole goes back to its previous version.</summary>
    private byte[] LoseWrite(Fault aimed) =>
        disk[aimed.Path].Predecessor ?? disk[aimed.Path].WithoutWriteAt(aimed.Offset);

    private string DrawDirectory(string file)
    {
        var directory = Path.GetDirectoryName(file)!;
        while (TrialDisk.IsWithin(Path.GetDirectoryName(directory)!, disk.StoreDirectory) && dice.Percent(35))
        {
            directory = Path.GetDirectoryName(directory)!;
        }

        return directory;
    }
}
