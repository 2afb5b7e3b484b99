using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>The part of a job's row that only debounced jobs have.</summary>
/// <remarks>Format: docs/formats/keyspace.md.</remarks>
internal sealed record DebounceState
{
    private const byte PinnedFlag = 1;
    private const byte WaitEndFlag = 2;
    private const byte PinCountFlag = 4;

    public static DebounceState None { get; } = new();

    /// <summary>The time of the first request that this version stands for; 0 if it was not debounced itself.</summary>
    public UnixMs UnsentSince { get; init; }

    /// <summary>The earliest end of a longest wait among those requests; 0 for none.</summary>
    public UnixMs WaitEnd { get; init; }

    /// <summary>The end of the backoff that an earlier version has earned.</summary>
    public UnixMs NotBefore { get; init; }

    /// <summary>Whether the version was pinned for its claim; see <see cref="Pins"/>.</summary>
    public bool IsPinned { get; init; }

    /// <summary>The number of pins since the job's last claim.</summary>
    public int PinCount { get; init; }

    /// <summary>When the last of these pins began.</summary>
    public UnixMs PinnedAt { get; init; }

    /// <summary>The last claim of the version that this one has succeeded. Its worker may repeat its report.</summary>
    public CommandNumber EndedClaim { get; init; }

    /// <summary>The state in which that report has left the job.</summary>
    public JobState EndedState { get; init; }

    /// <summary>The version that replaces the job when the job is finished, or when this version is due.</summary>
    public JobRow? Successor { get; init; }

    private int Flags =>
        (IsPinned ? PinnedFlag : 0) | (WaitEnd == default ? 0 : WaitEndFlag) | (PinCount == 0 ? 0 : PinCountFlag);

    /// <summary>Returns the state of a version that also stands for the requests of an earlier, unsent one.</summary>
    public DebounceState WithWaitOf(DebounceState? unsent) => unsent is null ? this : this with
    {
        UnsentSince = unsent.UnsentSince.Value > 0 ? unsent.UnsentSince : UnsentSince,
        WaitEnd = WaitEnd == default || (unsent.WaitEnd != default && unsent.WaitEnd < WaitEnd)
            ? unsent.WaitEnd
            : WaitEnd,
    };

    /// <summary>Begins the longest wait again, after a step back of the clock.</summary>
    public DebounceState WaitingSince(UnixMs time) =>
        this with { UnsentSince = time, WaitEnd = WaitEnd == default ? default : time + (WaitEnd - UnsentSince) };

    public void Write(ByteWriter writer)
    {
        writer.VarI64(UnsentSince.Value);
        writer.VarI64(NotBefore.Value);
        writer.U8((byte)Flags);
        if (WaitEnd != default)
        {
            writer.VarI64(WaitEnd.Value);
        }

        if (PinCount > 0)
        {
            writer.VarInt(PinCount);
            writer.VarI64(PinnedAt.Value);
        }

        writer.VarI64(EndedClaim.Value);
        writer.U8((byte)EndedState);
        Successor?.Write(writer);
    }

    /// <summary>Reads the rest of a row. The successor's meta is a slice of <paramref name="value"/>.</summary>
    public static DebounceState Read(ReadOnlyMemory<byte> value, ref ByteReader reader, bool isOfSuccessor)
    {
        var state = new DebounceState
        {
            UnsentSince = reader.Time(),
            NotBefore = reader.Time(),
            IsPinned = reader.Closed(0, (2 * PinCountFlag) - 1) is var flags && (flags & PinnedFlag) != 0,
            WaitEnd = (flags & WaitEndFlag) == 0 ? default : reader.Time(),
            PinCount = (flags & PinCountFlag) == 0 ? 0 : reader.VarInt(Pins.CountMax),
            PinnedAt = (flags & PinCountFlag) == 0 ? default : reader.Time(),
            EndedClaim = reader.Number(),
            EndedState = (JobState)reader.Closed(0, (byte)JobState.Expired),
        };
        if (state.Flags != flags)
        {
            reader.Fail();
        }

        if (isOfSuccessor || reader.Failed || reader.Remaining == 0)
        {
            return state;
        }

        var successor = JobRow.Decode(value[reader.Position..], isSuccessor: true);
        reader.Raw(reader.Remaining);
        if (successor is null)
        {
            reader.Fail();
        }

        return state with { Successor = successor };
    }
}
