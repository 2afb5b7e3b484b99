namespace TimeMachine.StorageFaults.Damage;

internal enum FileKind
{
    LogSlot,
    Manifest,
    Current,
    Data,
    Head,
    Index,
    Filter,
    Identity,
    Cluster,
    Scrub,
    History,
}

internal enum FaultKind
{
    Bit,
    Zeros,
    Garbage,
    Misdirected,
    LostWrite,
    Unreadable,
    Truncated,
    Appended,
    MissingFile,
    MissingDirectory,
}

/// <summary>The damage of one case.</summary>
/// <param name="File">The kind of the file that it was aimed at.</param>
/// <param name="Kind">What happens.</param>
/// <param name="Path">The file, or the missing directory.</param>
/// <param name="Before">The file's intact bytes.</param>
internal sealed record Fault(FileKind File, FaultKind Kind, string Path, byte[] Before)
{
    /// <summary>The byte that it was aimed at.</summary>
    public int Offset { get; init; }

    /// <summary>The bytes that a reader finds afterwards. Those of an unreadable page all differ.</summary>
    public byte[] After { get; init; } = [];

    /// <summary>Where the bytes of a misdirected write come from.</summary>
    public string Source { get; init; } = "";

    public bool IsMissing => Kind is FaultKind.MissingFile or FaultKind.MissingDirectory;

    /// <summary>Whether a read of the file reports no error, and finds at least as many bytes as before.</summary>
    public bool IsSilent => Kind is not (FaultKind.Unreadable or FaultKind.Truncated) && !IsMissing;

    /// <summary>Whether it is a fault of at most one page.</summary>
    public bool IsWithinPage => Kind is not (FaultKind.Truncated or FaultKind.Appended) && !IsMissing
        && Changed.Length <= StoredFile.PageBytes;

    /// <summary>The range from the first to the last byte that is changed or gone.</summary>
    public Extent Changed
    {
        get
        {
            var start = Before.AsSpan().CommonPrefixLength(After);
            var end = Before.Length;
            while (end > start && end <= After.Length && Before[end - 1] == After[end - 1])
            {
                end--;
            }

            return new Extent(Path, start, end);
        }
    }

    public bool Touches(Extent bytes) => TrialDisk.IsWithin(bytes.Path, Path)
        && (After.Length < bytes.End || !bytes.In(Before).SequenceEqual(bytes.In(After)));

    public void Apply(TrialDisk disk)
    {
        switch (Kind)
        {
            case FaultKind.MissingDirectory:
                disk.DeleteDirectory(Path);
                break;
            case FaultKind.MissingFile:
                disk.DeleteFile(Path);
                break;
            case FaultKind.Unreadable:
                disk[Path].BreakPage(Offset);
                break;
            default:
                disk[Path].Content = After;
                break;
        }
    }

    public string Describe(TrialDisk disk) => IsMissing
        ? $"{Kind}: {disk.NameOf(Path)}"
        : $"{Kind}{Source}: {disk.NameOf(Path)}, bytes {Changed.Start} to {Changed.End} of {Before.Length}";
}
