using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Operations;

namespace TimeMachine.Core.Node;

/// <summary>Tells all nodes about the bulk operations that have run for long in a replica of this node. The vnodes that
/// finished early then keep their part, without which the operation would show as incomplete.</summary>
/// <remarks>A report says for how long an operation is still kept at least, which is usually days. So it never has to
/// be withdrawn, and most reports may be lost. Followers report too, because a vnode without a leader makes no
/// progress. Format: docs/formats/peer-batch.md.</remarks>
internal sealed class LongOperations(NodeContext node) : Duty
{
    private const int ReportEveryMs = 60_000;

    /// <summary>A started node has this time to get the reports of the others, in ms.</summary>
    private const int FirstReportsMs = 3 * ReportEveryMs;

    /// <summary>A report leaves out further operations. A vnode stores no more than these.</summary>
    private const int OperationsMax = 4_096;

    private readonly Dictionary<UInt128, MonoMs> _keptUntil = [];
    private readonly List<NodeId> _peers = [];
    private MonoMs? _informedAt;
    private MonoMs _nextReport;

    public static FeatureLevel LevelNeeded => FeatureLevel.LongOperations;

    /// <summary>An operation is kept for this time after its end, in ms; see <see cref="OperationExpiry"/>.</summary>
    private long AfterEndMs => node.Options.Scrub.CopyMs / 2;

    /// <summary>Returns how long other vnodes may still keep an operation, in ms; at most 0 if none does.</summary>
    public long LeftMsOf(OperationSpec spec, MonoMs now) =>
        Math.Max(_keptUntil.GetValueOrDefault(spec.Id) - now, _informedAt - now ?? FirstReportsMs);

    public override void Advance(MonoMs now, NodeOutput output)
    {
        if (now < _nextReport)
        {
            return;
        }

        _nextReport = now + ReportEveryMs;
        _informedAt ??= now + FirstReportsMs;
        DropExpired(now);
        var report = FindLong(node.Clock.Due.Highest(now));
        foreach (var (id, leftMs) in report)
        {
            Keep(id, leftMs, now);
        }

        if (report.Count > 0 && node.Engine.Level >= LevelNeeded)
        {
            PostToPeers(report, output);
        }
    }

    public override ErrorCode? Receive(in NodeMessage message, MonoMs now, NodeOutput output)
    {
        if (message.Kind != NodeMessageKind.LongOperations)
        {
            return null;
        }

        var reader = new ByteReader(message.Body.Span);
        var report = new List<(UInt128 Id, long LeftMs)>();
        for (var count = reader.VarInt(OperationsMax); count > 0 && !reader.Failed; count--)
        {
            report.Add((reader.U128(), reader.VarI64()));
        }

        if (!reader.AtEnd)
        {
            return ErrorCode.MalformedFormat;
        }

        report.ForEach(operation => Keep(operation.Id, operation.LeftMs, now));
        return ErrorCode.None;
    }

    /// <summary>Returns how long each operation is still kept that outlasts its usual expiry, in ms.</summary>
    private OrderedDictionary<UInt128, long> FindLong(UnixMs time)
    {
        var found = new OrderedDictionary<UInt128, long>();
        foreach (var replica in node.Replicas.InOrder.FindAll(static replica => !replica.IsDamaged))
        {
            foreach (var row in (replica.Machine as JobStateMachine)?.Operations.All ?? [])
            {
                var end = row.IsFinished ? row.FinishedAt : time;
                var leftMs = AfterEndMs - (time - end);
                if (end - row.Spec.CreatedAt > AfterEndMs && leftMs > 0 && found.Count < OperationsMax)
                {
                    found[row.Spec.Id] = Math.Max(leftMs, found.GetValueOrDefault(row.Spec.Id));
                }
            }
        }

        return found;
    }

    private void Keep(UInt128 id, long leftMs, MonoMs now)
    {
        var until = now + Math.Clamp(leftMs, 0, AfterEndMs);
        if (until > _keptUntil.GetValueOrDefault(id))
        {
            _keptUntil[id] = until;
        }
    }

    private void DropExpired(MonoMs now)
    {
        foreach (var (id, until) in _keptUntil)
        {
            if (until <= now)
            {
                _keptUntil.Remove(id);
            }
        }
    }

    private void PostToPeers(OrderedDictionary<UInt128, long> report, NodeOutput output)
    {
        var writer = new ByteWriter();
        writer.VarInt(report.Count);
        foreach (var (id, leftMs) in report)
        {
            writer.U128(id);
            writer.VarI64(leftMs);
        }

        node.Messenger.FindPeers(_peers);
        foreach (var peer in _peers)
        {
            node.Messenger.Post(peer, NodeMessageKind.LongOperations, writer.WrittenMemory, output);
        }
    }
}
