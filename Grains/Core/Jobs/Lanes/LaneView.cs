using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Lanes;

/// <summary>The result of reading a lane.</summary>
/// <param name="Key">The database, the collection and the clustering key.</param>
/// <param name="Terms">The limits in force.</param>
/// <param name="ParkedCount">The number of jobs that wait for a place.</param>
/// <param name="HolderCount">The number of places that are taken.</param>
public sealed record LaneView(JobKey Key, LaneTerms Terms, long ParkedCount, int HolderCount) : IListItem
{
    /// <summary>In the byte of the state: further fields follow.</summary>
    private const byte ExtendedFlag = 0x80;

    /// <summary>The trigger time of the first job that waits for a place; 0 if none waits, or it is unknown.</summary>
    public UnixMs FirstWait { get; init; }

    /// <summary>Whether an operator has set the limits.</summary>
    public bool IsFixed { get; init; }

    /// <summary>The job that has held its place longest; empty while the next job is being found.</summary>
    public JobKey Blocker { get; init; }

    /// <summary>The state of that job; 0 if there is none. An inherited failure counts as retrying.</summary>
    public JobState BlockerState { get; init; }

    /// <summary>The number of its attempts, including an open one.</summary>
    public int BlockerAttempts { get; init; }

    /// <summary>When its present or next attempt is due.</summary>
    public UnixMs BlockerDue { get; init; }

    public int PayloadBytes => 0;

    /// <summary>Returns whether a job that is due waits for a place.</summary>
    public bool IsBlockedAt(UnixMs time) => FirstWait != default && FirstWait <= time;

    internal static LaneView Of(LaneRow lane, JobTable jobs)
    {
        var view = new LaneView(lane.Key, lane.Terms, lane.ParkedCount, lane.Holders.Count)
        {
            FirstWait = lane.IsUpgraded ? lane.FirstWait : default,
            IsFixed = lane.FixedTerms.IsSet,
        };
        if (lane.Holders is not [{ Position.Job: var job }, ..] || jobs.Find(job) is not { } row)
        {
            return view;
        }

        var state = jobs.StateOf(job, row);
        return view with
        {
            Blocker = job,
            BlockerState = state == JobState.Scheduled && row.HasInheritedFailure ? JobState.Retrying : state,
            BlockerAttempts = jobs.AttemptsOf(job, row),
            BlockerDue = row.Due,
        };
    }

    public void Write(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        Terms.Write(writer);
        writer.VarI64(ParkedCount);
        writer.VarInt(HolderCount);
        writer.Bytes(Blocker.Bytes);
        var isExtended = FirstWait != default || IsFixed;
        writer.U8((byte)((byte)BlockerState | (isExtended ? ExtendedFlag : 0)));
        writer.VarInt(BlockerAttempts);
        writer.VarI64(BlockerDue.Value);
        if (isExtended)
        {
            writer.VarI64(FirstWait.Value);
            writer.Bool(IsFixed);
        }
    }

    internal static LaneView Read(ReadOnlyMemory<byte> _, ref ByteReader reader)
    {
        var view = new LaneView(
            reader.Key(), LaneTerms.Read(ref reader), reader.VarI64(), reader.VarInt(LaneTerms.ConcurrencyMax));
        var blocker = reader.Key(mayBeEmpty: true);
        var stateAndFlag = reader.U8();
        var state = (JobState)(stateAndFlag & ~ExtendedFlag);
        if (state > JobState.Retrying)
        {
            reader.Fail();
        }

        var isExtended = (stateAndFlag & ExtendedFlag) != 0;
        return view with
        {
            Blocker = blocker,
            BlockerState = state,
            BlockerAttempts = reader.VarInt(),
            BlockerDue = reader.Time(),
            FirstWait = isExtended ? reader.Time() : default,
            IsFixed = isExtended && reader.Bool(),
        };
    }
}
