namespace TimeMachine.Grains.Activities;

/// <summary>The content of a node's history file. Format: docs/formats/history.md.</summary>
[GenerateSerializer]
[Alias("timemachine.stored-history")]
internal sealed record StoredHistory
{
    /// <summary>Each item is a serialized <see cref="AttemptWeek"/>.</summary>
    [Id(0)]
    public List<byte[]> Weeks { get; init; } = [];

    /// <summary>The last minute in which a crash or the loss of a disk was noticed; 0 for none.</summary>
    [Id(1)]
    public int DepartedMinute { get; init; }

    /// <inheritdoc cref="WeekTable.RefusedMinute"/>
    [Id(2)]
    public int RefusedMinute { get; init; }

    /// <summary>The number of the log's last batch if a stop wrote the file; otherwise null.</summary>
    [Id(3)]
    public long? FinalBatch { get; init; }

    /// <exception cref="InvalidDataException">The bytes are not in this format.</exception>
    public static StoredHistory Decode(byte[] bytes)
    {
        var value = WireReader.Read(bytes);
        return new StoredHistory
        {
            Weeks = value.ListOf(0, static week => week.Bytes),
            DepartedMinute = value.IntOf(1),
            RefusedMinute = value.IntOf(2),
            FinalBatch = value[3]?.Number,
        };
    }

    public byte[] Encode() => WireWriter.Encode(this, static (writer, history) =>
    {
        writer.BeginRecord();
        writer.List(0, history.Weeks, writer.Bytes);
        writer.Number(1, history.DepartedMinute);
        writer.Number(2, history.RefusedMinute);
        writer.Number(3, history.FinalBatch);
    });
}
