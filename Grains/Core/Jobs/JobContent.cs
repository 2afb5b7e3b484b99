using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Lanes;

namespace TimeMachine.Core.Jobs;

/// <summary>The data that a client gives a job. Request, command, row, view and attempt pass it on as a whole.
/// </summary>
public sealed record JobContent
{
    /// <summary>The largest meta that the binary formats accept: 1 MiB. The limit for clients is lower.</summary>
    public const int MetaBytesMax = 1024 * 1024;

    /// <summary>The longest <see cref="Progress"/>, in UTF-8 bytes.</summary>
    public const int ProgressBytesMax = 1_024;

    private const int TraceFlag = 0x80;
    private const int NominalFlag = 0x40;
    private const int TagsFlag = 0x20;
    private const int TraceStateFlag = 0x10;
    private const int OriginFlag = 0x08;
    private const int ProgressFlag = 0x04;
    private const int ModeBits = 0x03;

    /// <summary>This flag is in a second byte, which also holds the mode. That byte follows if all mode bits of the
    /// first one are set.</summary>
    private const int LaneFlag = 0x04;

    private const int RankFlag = 0x08;
    private const int KeepFlag = 0x10;

    /// <summary>The content of requests that write no job.</summary>
    public static JobContent None { get; } = new();

    public RouteKey Route { get; init; }

    /// <summary>The mode that the client chose. A claim has the mode in force.</summary>
    public DeliveryMode Mode { get; init; }

    /// <summary>The body of the webhook, byte for byte.</summary>
    public ReadOnlyMemory<byte> Meta { get; init; }

    /// <summary>The trace that the job's attempts continue. It is not part of the fingerprint.</summary>
    public TraceContext Trace { get; init; }

    /// <summary>The trace's <see cref="TraceStates">state</see>, or empty. Not part of the fingerprint.</summary>
    public string TraceState { get; init; } = "";

    /// <summary>The time from the trigger time until the job expires, in ms; 0 for never.</summary>
    public long ExpireAfterMs { get; init; }

    /// <summary>For the job of a schedule, the time that it stands for; otherwise 0.</summary>
    public UnixMs Nominal { get; init; }

    /// <summary>The tags by which searches find the job. A finished job keeps them.</summary>
    public JobTags Tags { get; init; }

    /// <summary>The vnode in the job's <c>webhook-id</c>, if a restore has moved the job out of it.</summary>
    public ushort? OriginVNode { get; init; }

    /// <summary>The JSON value that a worker has last reported for this version; null for none. Not part of the
    /// fingerprint.</summary>
    public string? Progress { get; init; }

    /// <summary>The limits of the job's lane, which is that of its collection and clustering key.</summary>
    public LaneTerms Lane { get; init; }

    /// <summary>Whether <see cref="Lane"/> applies only if the lane has no limits yet. A stored job has those of its
    /// lane instead. Not part of the fingerprint.</summary>
    public bool KeepsLaneLimits { get; init; }

    /// <summary>For a job with a lane: its version before bulk operations moved it; otherwise none.</summary>
    public CommandNumber LaneRank { get; init; }

    /// <summary>Returns the part that remains when a job can no longer be sent.</summary>
    public JobContent WithoutBody() => this with { Meta = default, Trace = default, TraceState = "", Progress = null };

    public JobContent WithProgress(string? progress) => progress == Progress ? this : this with { Progress = progress };

    /// <summary>Writes the fields that make two creates the same.</summary>
    internal void WriteForFingerprint(ByteWriter writer)
    {
        writer.Bytes(Route.Bytes);
        writer.U8((byte)Mode);
        writer.VarI64(ExpireAfterMs);
        writer.Raw(Meta.Span);
        if (!Tags.IsEmpty)
        {
            // JSON has no zero byte, so this separates the tags from the meta.
            writer.U8(0);
            writer.Raw(Tags.Bytes);
        }

        if (Lane.IsSet)
        {
            // UTF-8 has no such byte.
            writer.U8(byte.MaxValue);
            Lane.Write(writer);
        }
    }

    /// <summary>Writes the form of requests and commands.</summary>
    internal void Write(ByteWriter writer, CommandNumber routeRevision)
    {
        Invariant.Require(Meta.Length <= MetaBytesMax);
        writer.Bytes(Route.Bytes);
        writer.VarI64(routeRevision.Value);
        WriteOptions(writer);
        writer.Bytes(Meta.Span);
        writer.VarI64(ExpireAfterMs);
    }

    /// <summary>Reads the form of requests and commands. The route may be empty. The meta is a slice of
    /// <paramref name="bytes"/>.</summary>
    internal static JobContent Read(ReadOnlyMemory<byte> bytes, ref ByteReader reader, out CommandNumber routeRevision)
    {
        var route = reader.Route(mayBeEmpty: true);
        routeRevision = reader.Number();
        return Of(route, ReadOptions(ref reader), reader.Slice(bytes, MetaBytesMax), reader.VarI64());
    }

    /// <summary>Writes the mode, with a flag for each optional field that follows. All formats share this part, so a
    /// new field belongs here: without it, a job keeps the bytes that older nodes can read.</summary>
    internal void WriteOptions(ByteWriter writer)
    {
        var flags = (Trace.IsNone ? 0 : TraceFlag) | (Nominal == default ? 0 : NominalFlag)
            | (TraceState.Length == 0 ? 0 : TraceStateFlag) | (OriginVNode is null ? 0 : OriginFlag)
            | (Progress is null ? 0 : ProgressFlag);
        flags |= Lane.IsSet ? ModeBits : (byte)Mode;
        writer.U8((byte)(flags | (Tags.IsEmpty ? 0 : TagsFlag)));
        if (Lane.IsSet)
        {
            WriteLane(writer);
        }

        if (!Trace.IsNone)
        {
            Trace.Write(writer);
        }

        if (Nominal != default)
        {
            writer.VarI64(Nominal.Value);
        }

        if (!Tags.IsEmpty)
        {
            writer.Bytes(Tags.Bytes);
        }

        if (TraceState.Length > 0)
        {
            TraceStates.Write(writer, TraceState);
        }

        if (OriginVNode is { } origin)
        {
            writer.VarInt(origin);
        }

        if (Progress is not null)
        {
            writer.Progress(Progress);
        }
    }

    internal static Options ReadOptions(ref ByteReader reader)
    {
        var flags = reader.U8();
        var mode = (DeliveryMode)(flags & ModeBits);
        var lane = default(LaneTerms);
        var laneRank = CommandNumber.None;
        var keepsLimits = false;
        if ((flags & ModeBits) == ModeBits)
        {
            mode = ReadLane(ref reader, out lane, out laneRank, out keepsLimits);
        }

        var trace = (flags & TraceFlag) == 0 ? default : TraceContext.Read(ref reader);
        var nominal = (flags & NominalFlag) == 0 ? default : reader.Time();
        var tags = (flags & TagsFlag) == 0 ? default : JobTags.Read(ref reader);
        if (((flags & NominalFlag) != 0 && !JobRow.IsTriggerTime(nominal)) || ((flags & TagsFlag) != 0 && tags.IsEmpty))
        {
            reader.Fail();
        }

        var traceState = (flags & TraceStateFlag) == 0 ? null : TraceStates.Read(ref reader);
        var origin = (flags & OriginFlag) == 0 ? null : (ushort?)reader.VarInt(JobPlacement.VNodesMax - 1);
        var progress = (flags & ProgressFlag) == 0 ? null : reader.Progress();
        if ((flags & ProgressFlag) != 0 && progress is null)
        {
            reader.Fail();
        }

        return new Options(mode, trace, nominal, tags, traceState)
        {
            OriginVNode = origin,
            Progress = progress,
            Lane = lane,
            LaneRank = laneRank,
            KeepsLaneLimits = keepsLimits,
        };
    }

    internal static JobContent Of(RouteKey route, in Options options, ReadOnlyMemory<byte> meta, long expireAfterMs) =>
        new()
        {
            Route = route,
            Mode = options.Mode,
            Trace = options.Trace,
            TraceState = options.TraceState ?? "",
            Nominal = options.Nominal,
            Tags = options.Tags,
            OriginVNode = options.OriginVNode,
            Progress = options.Progress,
            Lane = options.Lane,
            LaneRank = options.LaneRank,
            KeepsLaneLimits = options.KeepsLaneLimits,
            Meta = meta,
            ExpireAfterMs = expireAfterMs,
        };

    private static DeliveryMode ReadLane(
        ref ByteReader reader, out LaneTerms lane, out CommandNumber rank, out bool keepsLimits)
    {
        var flags = reader.U8();
        var mode = (DeliveryMode)(flags & ModeBits);
        lane = LaneTerms.Read(ref reader);
        rank = (flags & RankFlag) == 0 ? CommandNumber.None : reader.Number();
        keepsLimits = (flags & KeepFlag) != 0;
        if (mode > DeliveryMode.AtMostOnce || flags != LaneFlagsOf(mode, rank, keepsLimits))
        {
            reader.Fail();
        }

        return mode;
    }

    private static int LaneFlagsOf(DeliveryMode mode, CommandNumber rank, bool keepsLimits) =>
        (byte)mode | LaneFlag | (rank == CommandNumber.None ? 0 : RankFlag) | (keepsLimits ? KeepFlag : 0);

    private void WriteLane(ByteWriter writer)
    {
        writer.U8((byte)LaneFlagsOf(Mode, LaneRank, KeepsLaneLimits));
        Lane.Write(writer);
        if (LaneRank != CommandNumber.None)
        {
            writer.VarI64(LaneRank.Value);
        }
    }

    internal readonly record struct Options(
        DeliveryMode Mode, TraceContext Trace, UnixMs Nominal, JobTags Tags, string? TraceState = null)
    {
        public ushort? OriginVNode { get; init; }

        public string? Progress { get; init; }

        public LaneTerms Lane { get; init; }

        public CommandNumber LaneRank { get; init; }

        public bool KeepsLaneLimits { get; init; }
    }
}
