using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Routes;

namespace TimeMachine.Core.SystemGroup;

/// <summary>Encodes and decodes the log entries of the system group. Format: docs/formats/system.md.</summary>
public static class SystemCommandCodec
{
    public const byte FormatVersion = 1;

    public const int CommandsMax = 1_024;

    /// <summary>The maximum number of changes in one grant.</summary>
    public const int LeasesMax = 4_096;

    /// <summary>Added to the kind of a restore that checks the limit of its database.</summary>
    private const byte LimitsFlag = 0x80;

    /// <summary>Writes an entry.</summary>
    /// <exception cref="InvariantViolationException">There are no commands, or too many.</exception>
    public static void Write(ByteWriter writer, ReadOnlySpan<SystemCommand> commands)
    {
        Invariant.Require(commands.Length is > 0 and <= CommandsMax);
        writer.U8(FormatVersion);
        writer.VarInt(commands.Length);
        foreach (var command in commands)
        {
            Write(writer, command);
        }
    }

    public static byte[] Encode(SystemCommand command)
    {
        var writer = new ByteWriter();
        Write(writer, [command]);
        return writer.Written.ToArray();
    }

    /// <summary>Decodes an entry.</summary>
    /// <returns><see cref="ErrorCode.None"/>, <see cref="ErrorCode.UnsupportedFormat"/> or
    /// <see cref="ErrorCode.MalformedFormat"/>.</returns>
    public static ErrorCode TryDecode(ReadOnlySpan<byte> payload, out IReadOnlyList<SystemCommand> commands)
    {
        commands = [];
        var reader = new ByteReader(payload);
        var version = reader.U8();
        if (!reader.Failed && version != FormatVersion)
        {
            return ErrorCode.UnsupportedFormat;
        }

        var count = reader.VarInt(CommandsMax);
        var decoded = new List<SystemCommand>();
        for (var i = 0; i < count && !reader.Failed; i++)
        {
            if (Read(ref reader) is { } command)
            {
                decoded.Add(command);
            }
        }

        if (!reader.AtEnd || decoded.Count == 0)
        {
            return ErrorCode.MalformedFormat;
        }

        commands = decoded;
        return ErrorCode.None;
    }

    private static void Write(ByteWriter writer, SystemCommand command)
    {
        writer.U8((byte)((byte)command.Kind | (command.ChecksLimits ? LimitsFlag : 0)));
        writer.U128(command.RequestId.Value);
        writer.VarI64(command.Time.Value);
        switch (command.Kind)
        {
            case SystemCommandKind.PutRoute or SystemCommandKind.PatchRoute:
                RouteCodec.Write(writer, command.Route!);
                writer.VarInt((int)(command.Fields & ~ImpliedBy(command.Kind)));
                writer.VarInt(command.RoutesMax);
                WriteOptional(writer, command.IfMatch);
                break;
            case SystemCommandKind.RestoreRoute:
                RouteCodec.Write(writer, command.Route!);
                writer.VarI64(command.NumbersFrom.Value);
                if (command.ChecksLimits)
                {
                    writer.VarInt(command.RoutesMax);
                }

                break;
            case SystemCommandKind.PutDatabase:
                DatabaseCodec.Write(writer, command.Database!);
                WriteOptional(writer, command.IfMatch);
                break;
            case SystemCommandKind.CreateKey:
                ApiKeyCodec.Write(writer, command.ApiKey!);
                break;
            case SystemCommandKind.DeleteKey:
                writer.Bytes(System.Text.Encoding.UTF8.GetBytes(command.Name));
                break;
            case SystemCommandKind.MarkRouteDeleting or SystemCommandKind.PauseRoute or SystemCommandKind.ResumeRoute
                or SystemCommandKind.FinishRouteDelete or SystemCommandKind.UndoRouteDelete:
                writer.Bytes(command.Key.Bytes);
                WriteOptional(writer, command.IfMatch);
                writer.Bool(command.IsForced);
                writer.VarI64(command.UnfinishedCount);
                writer.U16((ushort)command.Refusal);
                break;
            case SystemCommandKind.AdmitNode or SystemCommandKind.RetireNode:
                writer.Bytes(System.Text.Encoding.UTF8.GetBytes(command.Name));
                writer.VarInt(command.Node.Value);
                writer.U64(command.Incarnation);
                writer.VarI64(command.SilentMs);
                writer.VarInt(command.Level.Value);
                break;
            case SystemCommandKind.RaiseLevel:
                writer.VarInt(command.Level.Value);
                WriteOptional(writer, command.IfMatch);
                break;
            case SystemCommandKind.GrantLeases:
                WriteLeases(writer, command);
                break;
            default:
                Invariant.Fail("unknown command kind");
                break;
        }
    }

    private static SystemCommand? Read(ref ByteReader reader)
    {
        var kind = reader.U8();
        var checksLimits = kind == ((byte)SystemCommandKind.RestoreRoute | LimitsFlag);
        var head = new SystemCommand
        {
            Kind = checksLimits ? SystemCommandKind.RestoreRoute : (SystemCommandKind)kind,
            ChecksLimits = checksLimits,
            RequestId = new RequestId(reader.U128()),
            Time = new UnixMs(reader.VarI64()),
        };
        switch (head.Kind)
        {
            case SystemCommandKind.PutRoute or SystemCommandKind.PatchRoute:
                var implied = ImpliedBy(head.Kind);
                return head with
                {
                    Route = RouteCodec.ReadDraft(ref reader),
                    Fields = (RouteFields)reader.VarInt((int)(RouteFields.All & ~implied)) | implied,
                    RoutesMax = reader.VarInt(),
                    IfMatch = ReadOptional(ref reader),
                };
            case SystemCommandKind.RestoreRoute:
                return head with
                {
                    Route = RouteCodec.Read(ref reader),
                    NumbersFrom = new LogIndex(reader.VarI64()),
                    RoutesMax = checksLimits ? reader.VarInt() : 0,
                };
            case SystemCommandKind.PutDatabase:
                return head with { Database = DatabaseCodec.Read(ref reader), IfMatch = ReadOptional(ref reader) };
            case SystemCommandKind.CreateKey:
                return head with { ApiKey = ApiKeyCodec.Read(ref reader) };
            case SystemCommandKind.DeleteKey:
                return head with { Name = System.Text.Encoding.UTF8.GetString(reader.Bytes(ApiKeyLimits.IdBytesMax)) };
            case SystemCommandKind.MarkRouteDeleting or SystemCommandKind.PauseRoute or SystemCommandKind.ResumeRoute
                or SystemCommandKind.FinishRouteDelete or SystemCommandKind.UndoRouteDelete:
                return head with
                {
                    Key = ReadRoute(ref reader),
                    IfMatch = ReadOptional(ref reader),
                    IsForced = reader.Bool(),
                    UnfinishedCount = reader.VarI64(),
                    Refusal = (ErrorCode)reader.U16(),
                };
            case SystemCommandKind.AdmitNode or SystemCommandKind.RetireNode:
                return head with
                {
                    Name = System.Text.Encoding.UTF8.GetString(reader.Bytes(NodeRecord.NameBytesMax)),
                    Node = new NodeId(reader.VarInt(ushort.MaxValue)),
                    Incarnation = reader.U64(),
                    SilentMs = reader.VarI64(),
                    Level = ReadLevel(ref reader),
                };
            case SystemCommandKind.RaiseLevel:
                return head with { Level = ReadLevel(ref reader), IfMatch = ReadOptional(ref reader) };
            case SystemCommandKind.GrantLeases:
                return head with { Grant = reader.VarI64(), Leases = ReadLeases(ref reader) };
            default:
                reader.Fail();
                return null;
        }
    }

    /// <summary>A put always sets <see cref="Route.OnDead"/>. Its bit is not written, because older nodes refuse it.
    /// </summary>
    private static RouteFields ImpliedBy(SystemCommandKind kind) =>
        kind == SystemCommandKind.PutRoute ? RouteFields.OnDead : RouteFields.None;

    private static void WriteLeases(ByteWriter writer, SystemCommand command)
    {
        Invariant.Require(command.Leases.Count <= LeasesMax);
        writer.VarI64(command.Grant);
        writer.VarInt(command.Leases.Count);
        foreach (var lease in command.Leases)
        {
            writer.Bytes(lease.Route.Bytes);
            writer.VarInt(lease.Node.Value);
            writer.U64(lease.Session);
            writer.VarInt(lease.Slots);
            writer.VarInt(lease.Rate);
        }
    }

    private static List<LeaseChange> ReadLeases(ref ByteReader reader)
    {
        var leases = new List<LeaseChange>();
        var count = reader.VarInt(LeasesMax);
        for (var i = 0; i < count && !reader.Failed; i++)
        {
            leases.Add(new LeaseChange(
                ReadRoute(ref reader),
                new NodeId(reader.VarInt(ushort.MaxValue)),
                reader.U64(),
                reader.VarInt(RouteLimits.ConcurrencyMax),
                reader.VarInt(RouteLimits.RatePerSecondMax)));
        }

        return leases;
    }

    private static FeatureLevel ReadLevel(ref ByteReader reader) =>
        new((ushort)reader.VarInt(ushort.MaxValue));

    private static RouteKey ReadRoute(ref ByteReader reader)
    {
        if (!RouteKey.TryDecode(reader.Bytes(RouteKey.BytesMax), out var key))
        {
            reader.Fail();
        }

        return key;
    }

    private static void WriteOptional(ByteWriter writer, CommandNumber? number)
    {
        writer.Bool(number is not null);
        if (number is { } value)
        {
            writer.VarI64(value.Value);
        }
    }

    private static CommandNumber? ReadOptional(ref ByteReader reader) =>
        reader.Bool() ? new CommandNumber(reader.VarI64()) : null;
}
