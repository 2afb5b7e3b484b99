using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Cluster;

/// <summary>A node's replicas and health, as the node saw them at one moment.</summary>
public sealed record NodeReport
{
    public NodeId Node { get; init; }

    /// <summary>The random number that identifies the node's disk.</summary>
    public uint Tag { get; init; }

    /// <summary>Whether leaders may be moved to the node: its clock, disks and links are good, and it is not stopping.
    /// </summary>
    public bool MayLead { get; init; }

    /// <summary>Whether the node has lost its log and waits for replicas.</summary>
    public bool IsLogLost { get; init; }

    public bool IsStorageFull { get; init; }

    /// <summary>The cluster's feature level, as the node knows it.</summary>
    public FeatureLevel Level { get; init; }

    /// <summary>The highest feature level that the node reads.</summary>
    public FeatureLevel LevelMax { get; init; }

    /// <summary>How far the node's clock is ahead of the lower median of all.</summary>
    public long ClockSkewMs { get; init; }

    public IReadOnlyList<ReplicaReport> Replicas { get; init; } = [];

    /// <summary>Removed or damaged replicas, whose ids are never used again.</summary>
    public IReadOnlyList<ReplicaId> Dead { get; init; } = [];

    /// <summary>The groups of which the node keeps old rows until their replacement is complete.</summary>
    public IReadOnlyList<GroupId> Kept { get; init; } = [];

    /// <summary>Whether the system group has not confirmed the node's routes, so that it could send no job.</summary>
    public bool LacksRoutes { get; init; }

    /// <summary>The committed entries that the node has not applied yet, in all its groups.</summary>
    public long UnappliedEntries { get; init; }

    /// <summary>The longest time for which this node has delayed a job that still waits for it, in ms.</summary>
    public long LatenessMs { get; init; }

    /// <summary>The running nodes to which the node has no working link.</summary>
    public IReadOnlyList<NodeId> CutFrom { get; init; } = [];

    /// <summary>Whether a disk of the node is so slow that it delays jobs.</summary>
    public bool IsDiskSlow { get; init; }

    /// <summary>Which disks are slow.</summary>
    public DiskKinds SlowDisks { get; init; }

    /// <summary>The version of the node's time-zone data; empty if it is not reported.</summary>
    public string TimeZoneVersion { get; init; } = "";

    /// <summary>Null if the node's certificates need no attention, or if it has none. In a report for a
    /// <see cref="StopCheck"/>, it may name any other obstacle to the node's next start.</summary>
    public CertificateProblem? Certificate { get; init; }

    /// <summary>The groups whose replica on the node differs from a voter, without a majority for either.</summary>
    public IReadOnlyList<GroupId> Disputed { get; init; } = [];

    /// <summary>The groups whose replica on the node has no usable rows.</summary>
    public IReadOnlyList<GroupId> Damaged { get; init; } = [];

    /// <summary>The problem of the node's own backups, without a final full stop; empty if there is none. Clients
    /// without a key can read it.</summary>
    public string BackupProblem { get; init; } = "";

    /// <summary>The number of jobs in doubt in the vnodes that the node leads.</summary>
    public long InDoubtCount { get; init; }

    /// <summary>The number of other dead and unknown jobs in those vnodes. Version 0.5.0 does not report it.</summary>
    public long DeadJobCount { get; init; }

    /// <summary>The number of active schedules in those vnodes whose route was deleted. Version 0.5.0 does not report
    /// it.</summary>
    public long CutOffScheduleCount { get; init; }

    /// <summary>Returns the replica id that combines the tag of the node's disk with a serial number.</summary>
    public ReplicaId Replica(uint serial) => new(((ulong)Tag << 32) | serial);

    /// <summary>Returns whether a replica belongs to the disk that the node has.</summary>
    public bool Owns(ReplicaId replica) => (uint)(replica.Value >> 32) == Tag;

    /// <summary>Encodes the report for another node. A later version may append fields.</summary>
    public byte[] Encode()
    {
        var writer = new ByteWriter();
        writer.VarInt(Node.Value);
        writer.U32(Tag);
        writer.Bool(MayLead);
        writer.Bool(IsLogLost);
        writer.Bool(IsStorageFull);
        writer.U16(Level.Value);
        writer.U16(LevelMax.Value);
        writer.VarI64(ClockSkewMs);
        ReportLists.Write(writer, Replicas, replica => replica.Write(writer));
        ReportLists.Write(writer, Dead, replica => writer.U64(replica.Value));
        ReportLists.Write(writer, Kept, group => writer.VarInt(group.Value));
        writer.Bool(LacksRoutes);
        writer.VarI64(UnappliedEntries);
        writer.VarI64(LatenessMs);
        ReportLists.Write(writer, CutFrom, node => writer.VarInt(node.Value));
        writer.Bool(IsDiskSlow);
        writer.Bytes(System.Text.Encoding.UTF8.GetBytes(TimeZoneVersion));
        writer.U8((byte)(Certificate?.Harm ?? CertificateHarm.None));
        writer.Bytes(System.Text.Encoding.UTF8.GetBytes(Certificate?.Text ?? ""));
        ReportLists.Write(writer, Disputed, group => writer.VarInt(group.Value));
        ReportLists.Write(writer, Damaged, group => writer.VarInt(group.Value));
        writer.Bytes(System.Text.Encoding.UTF8.GetBytes(BackupProblem));
        writer.VarI64(InDoubtCount);
        writer.U8((byte)SlowDisks);
        writer.VarI64(DeadJobCount);
        writer.VarI64(CutOffScheduleCount);
        return writer.Written.ToArray();
    }

    /// <summary>Decodes a report, and ignores appended fields. Returns null if the bytes are malformed.</summary>
    public static NodeReport? Decode(ReadOnlySpan<byte> bytes)
    {
        var reader = new ByteReader(bytes);
        var report = new NodeReport
        {
            Node = new NodeId(reader.VarInt()),
            Tag = reader.U32(),
            MayLead = reader.Bool(),
            IsLogLost = reader.Bool(),
            IsStorageFull = reader.Bool(),
            Level = new FeatureLevel(reader.U16()),
            LevelMax = new FeatureLevel(reader.U16()),
            ClockSkewMs = reader.VarI64(),
            Replicas = ReportLists.Read(ref reader, ReplicaReport.Read),
            Dead = ReportLists.Read(ref reader, static (ref ByteReader item) => new ReplicaId(item.U64())),
            Kept = ReadGroups(ref reader),
            LacksRoutes = reader.Bool(),
            UnappliedEntries = reader.VarI64(),
            LatenessMs = reader.VarI64(),
        };

        // A node of 0.5.0 begins at level 0, or at that of its old data. Until it has learnt the cluster's level, it
        // sends fewer fields.
        if (report.Level >= FeatureLevel.Floor)
        {
            report = report with
            {
                CutFrom = ReportLists.Read(ref reader, static (ref ByteReader item) => new NodeId(item.VarInt())),
                IsDiskSlow = reader.Bool(),
                TimeZoneVersion = System.Text.Encoding.UTF8.GetString(reader.Bytes()),
                Certificate = ReadCertificate(ref reader),
                Disputed = ReadGroups(ref reader),
                Damaged = ReadGroups(ref reader),
                BackupProblem = System.Text.Encoding.UTF8.GetString(reader.Bytes()),
                InDoubtCount = reader.VarI64(),
                SlowDisks = (DiskKinds)reader.U8(),
                DeadJobCount = reader.Remaining > 0 ? reader.VarI64() : 0,
                CutOffScheduleCount = reader.Remaining > 0 ? reader.VarI64() : 0,
            };
        }

        return reader.Failed ? null : report;
    }

    private static CertificateProblem? ReadCertificate(ref ByteReader reader)
    {
        var harm = (CertificateHarm)reader.U8();
        var text = System.Text.Encoding.UTF8.GetString(reader.Bytes());
        return text.Length == 0 ? null : new CertificateProblem(harm, text);
    }

    private static List<GroupId> ReadGroups(ref ByteReader reader) =>
        ReportLists.Read(ref reader, static (ref ByteReader item) => new GroupId(item.VarInt()));
}
