using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;
using TimeMachine.Core.Routes;

namespace TimeMachine.Core.SystemGroup;

/// <summary>The replicated state of the system group: databases, routes, API keys, nodes and leases. It is small and
/// kept in memory. Every change is also written to a row, so the rows and the meta row form a checkpoint.</summary>
public sealed partial class SystemStateMachine : IStateMachine
{
    private readonly SystemOptions _options;
    private readonly SystemRows _rows;

    /// <summary>Added to an entry's log index to form new revisions; 0 unless routes were restored.</summary>
    private long _numbersAhead;

    private SystemStateMachine(IRowStore store, SystemOptions options)
    {
        _options = options;
        _rows = new SystemRows(store);
    }

    public LogIndex Applied { get; private set; }

    /// <summary>The applied routes, database records and API keys.</summary>
    public RouteTable Routes { get; } = new();

    /// <summary>The cluster's feature level. It never falls.</summary>
    public FeatureLevel Level { get; private set; }

    public NodeRegistry Nodes { get; } = new();

    /// <summary>The applied lease records of limited routes.</summary>
    public LeaseBook Leases { get; } = new();

    internal LogClock Clock { get; set; }

    public UInt128 ContentHash
    {
        get
        {
            var meta = new ByteWriter();
            meta.I64(_numbersAhead);
            meta.I64(Clock.Now.Value);
            meta.I64(Clock.Last.Value);
            meta.I64(Routes.Revision.Value);
            meta.I64(Leases.LastGrant);
            meta.U16(Level.Value);
            return unchecked(_rows.Hash + System.IO.Hashing.XxHash128.HashToUInt128(meta.Written));
        }
    }

    public void Apply(LogIndex index, Term term, EntryKind kind, ReadOnlyMemory<byte> payload, ApplyOutput output)
    {
        Invariant.Require(index == Applied + 1);
        Applied = index;
        _changedRoutes.Clear();
        if (kind != EntryKind.Commands)
        {
            return;
        }

        if (payload.Span is [OldEntry.Mark, ..] && _options.ApplyOldEntry is { } applyOld)
        {
            applyOld(this, payload);
            return;
        }

        var code = SystemCommandCodec.TryDecode(payload.Span, out var commands);
        Invariant.Require(code == ErrorCode.None);
        for (var position = 0; position < commands.Count; position++)
        {
            _numbersAhead = Math.Max(_numbersAhead, commands[position].NumbersFrom - index);
            var number = CommandNumber.At(index + _numbersAhead, position);
            output.Answers.Add(new CommandAnswer(position, Execute(commands[position], number)));
        }
    }

    private JobAnswer Execute(SystemCommand command, CommandNumber number)
    {
        Clock = Clock.After(command.Time);
        var settlesDelete = command.Kind is SystemCommandKind.FinishRouteDelete or SystemCommandKind.UndoRouteDelete;
        if (!settlesDelete && TryRepeat(command.RequestId, out var earlier) && !IsReplacedMark(command, earlier))
        {
            return earlier;
        }

        if (!settlesDelete && IsRequestsFull(command))
        {
            return new JobAnswer(ErrorCode.TooManyRequests);
        }

        var answer = Dispatch(command, number) with { Offset = number.Index };
        var joinsDelete = command.Kind == SystemCommandKind.MarkRouteDeleting && answer.IsNew
            && answer.Version != number;
        Remember(joinsDelete ? RequestId.None : command.RequestId, number, answer);
        return answer;
    }

    internal JobAnswer Dispatch(SystemCommand command, CommandNumber number)
    {
        switch (command.Kind)
        {
            case SystemCommandKind.PutRoute:
                return PutRoute(command, number);
            case SystemCommandKind.PatchRoute:
                return PatchRoute(command, number);
            case SystemCommandKind.RestoreRoute:
                return RestoreRoute(command, number);
            case SystemCommandKind.PutDatabase:
                return PutDatabase(command, number);
            case SystemCommandKind.CreateKey:
                return CreateKey(command, number);
            case SystemCommandKind.DeleteKey:
                return DeleteKey(command, number);
            case SystemCommandKind.MarkRouteDeleting:
                return MarkDeleting(command, number);
            case SystemCommandKind.FinishRouteDelete:
                return FinishDelete(command, number);
            case SystemCommandKind.UndoRouteDelete:
                return UndoDelete(command, number);
            case SystemCommandKind.PauseRoute:
                return SetPaused(command, number, isPaused: true);
            case SystemCommandKind.ResumeRoute:
                return SetPaused(command, number, isPaused: false);
            case SystemCommandKind.AdmitNode:
                return AdmitNode(command, number);
            case SystemCommandKind.RetireNode:
                return RetireNode(command);
            case SystemCommandKind.GrantLeases:
                return GrantLeases(command);
            case SystemCommandKind.RaiseLevel:
                return RaiseLevel(command);
            default:
                Invariant.Fail("unknown command kind");
                return default;
        }
    }
}
