using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.SystemGroup;

/// <summary>The number of a command in the system group's log. Numbers are stable and append-only. Names are stable
/// too, because request ids are derived from them.</summary>
public enum SystemCommandKind : byte
{
    PutRoute = 1,
    MarkRouteDeleting = 2,
    FinishRouteDelete = 3,
    UndoRouteDelete = 4,
    PauseRoute = 5,
    ResumeRoute = 6,
    AdmitNode = 7,
    RetireNode = 8,
    GrantPermits = 9,
    PatchRoute = 10,
    PutDatabase = 11,
    RaiseLevel = 12,
    RestoreRoute = 13,
    CreateKey = 14,
    DeleteKey = 15,
    Restart = 16,
    DeleteDatabase = 17,
    ForgetNode = 18,
    FillCatalog = 19,
}

/// <summary>A change of the system group's state. Each kind has a file in <c>Commands</c> with its data, its encoding,
/// its feature level and its effect.</summary>
/// <remarks>Format: docs/formats/system.md.</remarks>
public abstract record SystemCommand
{
    /// <summary>As an expected revision: the route or the record must not exist.</summary>
    public static readonly CommandNumber MustNotExist = new(-1);

    /// <summary>Identifies the type in the log.</summary>
    public abstract SystemCommandKind Kind { get; }

    /// <summary>The lowest feature level at which the command may be written.</summary>
    public virtual FeatureLevel LevelNeeded => FeatureLevel.Floor;

    /// <summary>Identifies a client's request and its repeats; none for a leader's own commands.</summary>
    public RequestId RequestId { get; init; }

    /// <summary>The proposer's due clock; 0 for none.</summary>
    public UnixMs Time { get; init; }

    /// <summary>Whether the command settles an earlier one with the same request id, and so is no repeat.</summary>
    internal virtual bool ContinuesRequest => false;

    /// <summary>The log index from which this command and later ones are numbered, if it changes that.</summary>
    internal virtual LogIndex? RaisesNumbersTo => null;

    /// <summary>The first byte of the encoding.</summary>
    private protected virtual byte Tag => (byte)Kind;

    /// <summary>Adds the leader's default limit of routes per database, if this kind can add routes.</summary>
    public virtual SystemCommand WithRoutesMax(int routesMax) => this;

    /// <summary>Reads a command of any kind; null if it is malformed.</summary>
    internal static SystemCommand? ReadAny(ref ByteReader reader)
    {
        var (kind, request, time) = ((SystemCommandKind)reader.U8(), new RequestId(reader.U128()), reader.Time());
        SystemCommand? command = kind switch
        {
            SystemCommandKind.PutRoute => PutRoute.Read(ref reader),
            SystemCommandKind.MarkRouteDeleting => MarkRouteDeleting.Of(RouteActionLayout.Read(ref reader)),
            SystemCommandKind.FinishRouteDelete => FinishRouteDelete.Of(RouteActionLayout.Read(ref reader)),
            SystemCommandKind.UndoRouteDelete => UndoRouteDelete.Of(RouteActionLayout.Read(ref reader)),
            SystemCommandKind.PauseRoute => SwitchRoute.Of<PauseRoute>(RouteActionLayout.Read(ref reader)),
            SystemCommandKind.ResumeRoute => SwitchRoute.Of<ResumeRoute>(RouteActionLayout.Read(ref reader)),
            SystemCommandKind.AdmitNode => AdmitNode.Read(ref reader),
            SystemCommandKind.RetireNode => RetireNode.Read(ref reader),
            SystemCommandKind.GrantPermits => GrantPermits.Read(ref reader),
            SystemCommandKind.PatchRoute => PatchRoute.Read(ref reader),
            SystemCommandKind.PutDatabase => PutDatabase.Read(ref reader),
            SystemCommandKind.RaiseLevel => RaiseLevel.Read(ref reader),
            SystemCommandKind.RestoreRoute => RestoreRoute.Read(ref reader, checksLimits: false),
            (SystemCommandKind)RestoreRoute.TagWithLimits => RestoreRoute.Read(ref reader, checksLimits: true),
            SystemCommandKind.CreateKey => CreateKey.Read(ref reader, allowsMany: false),
            (SystemCommandKind)CreateKey.TagOfMany => CreateKey.Read(ref reader, allowsMany: true),
            SystemCommandKind.DeleteKey => DeleteKey.Read(ref reader),
            SystemCommandKind.Restart => RestartSystem.Read(ref reader),
            SystemCommandKind.DeleteDatabase => DeleteDatabase.Read(ref reader),
            SystemCommandKind.ForgetNode => ForgetNode.Read(ref reader),
            SystemCommandKind.FillCatalog => FillCatalog.Read(ref reader),
            _ => null,
        };
        return command is null || reader.Failed ? null : command with { RequestId = request, Time = time };
    }

    internal void Write(ByteWriter writer)
    {
        writer.U8(Tag);
        writer.U128(RequestId.Value);
        writer.VarI64(Time.Value);
        WriteFields(writer);
    }

    /// <summary>Changes the state. <paramref name="number"/> is the revision of whatever the command writes.</summary>
    internal abstract JobAnswer Apply(SystemStateMachine system, CommandNumber number);

    /// <summary>Returns whether the answer is kept for repeats of the request.</summary>
    internal virtual bool IsRemembered(in JobAnswer answer, CommandNumber number) => true;

    /// <summary>Returns whether a repeat must be applied again instead of getting the remembered answer.</summary>
    internal virtual bool IsOutdated(in JobAnswer remembered, SystemStateMachine system) => false;

    /// <summary>Checks an expected revision. <paramref name="present"/> is null if nothing is stored.</summary>
    internal static bool Matches(CommandNumber? ifMatch, CommandNumber? present) =>
        ifMatch is null || (ifMatch == MustNotExist ? present is null : ifMatch == present);

    private protected abstract void WriteFields(ByteWriter writer);
}
