using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Lanes;

/// <summary>A job that has a place in its lane. It keeps the place for good once an attempt has counted.</summary>
/// <param name="Position">Its position.</param>
/// <param name="HasBegun">Whether an attempt has counted.</param>
/// <param name="ArmedAt">The time from which its wait was computed; 0 in a row of version 1.</param>
internal readonly record struct LaneHolder(LanePosition Position, bool HasBegun, UnixMs ArmedAt)
{
    /// <summary>The end of its backoff or postponement, which a longer gap hides; 0 for none.</summary>
    public UnixMs OwnWaitEnd { get; init; }
}

/// <summary>A job whose trigger time was computed from a delay.</summary>
internal readonly record struct DelayedWrite(CommandNumber Version, UnixMs TriggerTime, long DelayMs);

/// <summary>The row of a lane: the jobs that hold its places, and the first of those that are parked behind them.
/// </summary>
/// <remarks>A command must not scan for the next job, because replicas drop tombstones at different times. So the row
/// lists the next jobs. The others are unlisted: they have entries in an index, from which the leader refills the list.
/// See docs/adr/0047-lanes.md. Format: docs/formats/lanes.md.</remarks>
internal sealed class LaneRow(JobKey key)
{
    /// <summary>The most listed jobs.</summary>
    public const int ListedMax = 8;

    /// <summary>The leader refills the list while this many jobs are left, so that the lane need not wait.</summary>
    public const int ListedMin = 2;

    private const byte FirstVersion = 1;
    private const byte Version = 2;

    /// <summary>The database, the collection and the clustering key of the lane's jobs.</summary>
    public JobKey Key => key;

    /// <summary>Whether the row has version 2, which the rules before 0.4.0 do not write. Only such a lane is in the
    /// index of waits.</summary>
    public bool IsUpgraded { get; set; }

    /// <summary>The limits in force.</summary>
    public LaneTerms Terms => FixedTerms.IsSet ? FixedTerms : JobTerms;

    /// <summary>The limits that the jobs have set.</summary>
    public LaneTerms JobTerms { get; private set; } = LaneTerms.Default;

    /// <summary>The limits that an operator has set, if any. The row stays as long as it has them.</summary>
    public LaneTerms FixedTerms { get; private set; }

    /// <summary>The version of the job that has set <see cref="JobTerms"/>.</summary>
    public CommandNumber TermsVersion { get; private set; }

    /// <summary>In the order in which they got their places.</summary>
    public List<LaneHolder> Holders { get; } = [];

    /// <summary>The first parked jobs, in order.</summary>
    public List<LanePosition> Listed { get; } = [];

    public long UnlistedCount { get; set; }

    /// <summary>No listed job comes after it, and no unlisted one before. Valid while jobs are unlisted.</summary>
    public LanePosition Frontier { get; set; }

    /// <summary>The first position that became unlisted since <see cref="Step"/> changed. The leader's scan may have
    /// missed it.</summary>
    public LanePosition? Lowest { get; set; }

    /// <summary>The command since which the lane waits for a refill. A refill for another step is void.</summary>
    public CommandNumber Step { get; set; }

    /// <summary>No job begins before this time.</summary>
    public UnixMs GapEnd { get; set; }

    /// <summary>The last job that was written with a delay, until it begins or leaves. Only the rules before 0.5.0
    /// read it.</summary>
    public DelayedWrite? LastDelayed { get; set; }

    /// <summary>The trigger time of the first parked job, or a slightly earlier one before a refill; 0 for none.
    /// </summary>
    public UnixMs FirstWait => ParkedCount == 0 ? default : (Listed.Count > 0 ? Listed[0] : Frontier).TriggerTime;

    public long ParkedCount => Listed.Count + UnlistedCount;

    public bool IsEmpty => Holders.Count == 0 && ParkedCount == 0;

    public bool NeedsRefill => UnlistedCount > 0 && Listed.Count <= ListedMin;

    public static JobKey KeyOf(JobKey job) => job.WithId(JobPlacement.ClusteringKey(job.PartBytes(2)));

    /// <summary>Returns whether a position is certain to precede all parked jobs.</summary>
    public bool IsFirst(in LanePosition position) =>
        Listed.Count > 0 ? position.Precedes(Listed[0]) : PrecedesUnlisted(position);

    /// <summary>The frontier itself counts: a refill leaves it at the last job that it has listed.</summary>
    public bool PrecedesUnlisted(in LanePosition position) => UnlistedCount == 0 || !Frontier.Precedes(position);

    /// <summary>Returns when the gap ends under new terms. A shorter gap must be able to correct a wrong one.</summary>
    public UnixMs GapEndUnder(LaneTerms terms, UnixMs time) =>
        terms.GapMs < Terms.GapMs && time + terms.GapMs < GapEnd ? time + terms.GapMs : GapEnd;

    /// <summary>Returns the limits that will be in force once a job has entered.</summary>
    public LaneTerms TermsWith(JobRow job) =>
        !FixedTerms.IsSet && job.Version > TermsVersion ? job.Content.Lane : Terms;

    public void SetJobTerms(LaneTerms terms, CommandNumber version, UnixMs time)
    {
        GapEnd = GapEndUnder(FixedTerms.IsSet ? FixedTerms : terms, time);
        JobTerms = terms;
        TermsVersion = version;
    }

    /// <summary>The default value removes the fixed limits.</summary>
    public void SetFixedTerms(LaneTerms terms, UnixMs time)
    {
        GapEnd = GapEndUnder(terms.IsSet ? terms : JobTerms, time);
        FixedTerms = terms;
    }

    public void BeginGap(UnixMs time)
    {
        if (Terms.GapMs > 0)
        {
            GapEnd = time + Terms.GapMs;
        }
    }

    /// <summary>Returns whether the clock has stepped back since the gap was computed.</summary>
    public bool IsGapAheadOf(UnixMs time) => ClockSteps.IsTakenBack(GapEnd - Terms.GapMs, time);

    /// <returns>-1 if the job holds no place.</returns>
    public int IndexOfHolder(JobKey job) => Holders.FindIndex(holder => holder.Position.Job == job);

    public void Write(ByteWriter writer)
    {
        writer.U8(IsUpgraded ? Version : FirstVersion);
        JobTerms.Write(writer);
        writer.VarI64(TermsVersion.Value);
        writer.VarI64(Step.Value);
        writer.VarI64(GapEnd.Value);
        writer.VarInt(Holders.Count);
        foreach (var holder in Holders)
        {
            holder.Position.Write(writer);
            writer.Bool(holder.HasBegun);
        }

        writer.VarInt(Listed.Count);
        foreach (var position in Listed)
        {
            position.Write(writer);
        }

        writer.VarI64(UnlistedCount);
        if (UnlistedCount > 0)
        {
            Frontier.Write(writer);
            writer.Bool(Lowest is not null);
            Lowest?.Write(writer);
        }

        if (IsUpgraded)
        {
            WriteUpgrade(writer);
        }
    }

    /// <exception cref="InvariantViolationException">The row is malformed.</exception>
    public static LaneRow Decode(JobKey key, ReadOnlySpan<byte> value)
    {
        var reader = new ByteReader(value);
        var lane = new LaneRow(key)
        {
            IsUpgraded = reader.Closed(FirstVersion, Version) == Version,
            JobTerms = LaneTerms.Read(ref reader),
            TermsVersion = reader.Number(),
            Step = reader.Number(),
            GapEnd = reader.Time(),
        };
        for (var count = reader.VarInt(LaneTerms.ConcurrencyMax); count > 0; count--)
        {
            lane.Holders.Add(new LaneHolder(LanePosition.Read(key, ref reader), reader.Bool(), ArmedAt: default));
        }

        for (var count = reader.VarInt(ListedMax); count > 0; count--)
        {
            lane.Listed.Add(LanePosition.Read(key, ref reader));
        }

        lane.UnlistedCount = reader.VarI64();
        if (lane.UnlistedCount > 0)
        {
            lane.Frontier = LanePosition.Read(key, ref reader);
            lane.Lowest = reader.Bool() ? LanePosition.Read(key, ref reader) : null;
        }

        if (lane.IsUpgraded)
        {
            lane.ReadUpgrade(ref reader);
        }

        Invariant.Require(reader.AtEnd);
        return lane;
    }

    private void WriteUpgrade(ByteWriter writer)
    {
        foreach (var holder in Holders)
        {
            writer.VarI64(holder.ArmedAt.Value);
            writer.VarI64(holder.OwnWaitEnd.Value);
        }

        FixedTerms.WriteOptional(writer);
        writer.Bool(LastDelayed is not null);
        if (LastDelayed is { } last)
        {
            writer.VarI64(last.Version.Value);
            writer.VarI64(last.TriggerTime.Value);
            writer.VarI64(last.DelayMs);
        }
    }

    private void ReadUpgrade(ref ByteReader reader)
    {
        for (var i = 0; i < Holders.Count; i++)
        {
            Holders[i] = Holders[i] with { ArmedAt = reader.Time(), OwnWaitEnd = reader.Time() };
        }

        FixedTerms = LaneTerms.ReadOptional(ref reader);
        LastDelayed = reader.Bool() ? new DelayedWrite(reader.Number(), reader.Time(), reader.VarI64()) : null;
    }
}
