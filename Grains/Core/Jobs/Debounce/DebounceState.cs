using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>The part of a job's row that only debounced jobs have.</summary>
/// <remarks>Format: docs/formats/keyspace.md.</remarks>
internal sealed record DebounceState
{
    /// <summary>The time of the first request that this version stands for; 0 if it was not debounced itself.</summary>
    public UnixMs UnsentSince { get; init; }

    /// <summary>The end of the backoff that an earlier version has earned.</summary>
    public UnixMs NotBefore { get; init; }

    /// <summary>Whether new requests become the successor although the job is not claimed yet. Without this, requests
    /// that come faster than a commit would replace each version before its claim is applied.</summary>
    public bool IsPinned { get; init; }

    /// <summary>The last claim of the version that this one has succeeded. Its worker may repeat its report.</summary>
    public CommandNumber EndedClaim { get; init; }

    /// <summary>The state in which that report has left the job.</summary>
    public JobState EndedState { get; init; }

    /// <summary>The version that replaces the job when its attempt has ended.</summary>
    public JobRow? Successor { get; init; }

    public void Write(ByteWriter writer)
    {
        writer.VarI64(UnsentSince.Value);
        writer.VarI64(NotBefore.Value);
        writer.Bool(IsPinned);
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
            IsPinned = reader.Bool(),
            EndedClaim = reader.Number(),
            EndedState = (JobState)reader.Closed(0, (byte)JobState.Expired),
        };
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
