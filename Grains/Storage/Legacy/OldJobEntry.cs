using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Replication;

namespace TimeMachine.Storage.Legacy;

/// <summary>A vnode's log entry of format 1. Today's command types only carry its fields: their effects differ.
/// </summary>
internal static class OldJobEntry
{
    /// <summary>Returns the entry as the new log stores it: the same bytes, with a mark in place of the version.
    /// </summary>
    /// <exception cref="InvalidDataException">The entry is malformed.</exception>
    public static byte[] Convert(ReadOnlyMemory<byte> payload)
    {
        if (payload.Span is not [OldFields.Version, ..])
        {
            throw OldFields.Malformed("a vnode's log entry");
        }

        Decode(payload);
        return [OldEntry.Mark, .. payload.Span[1..]];
    }

    /// <exception cref="InvalidDataException">The entry is malformed.</exception>
    public static List<JobCommand> Decode(ReadOnlyMemory<byte> payload)
    {
        var reader = new ByteReader(payload.Span);
        reader.U8();
        var commands = new List<JobCommand>();
        for (var count = reader.U32(); count > 0 && !reader.Failed; count--)
        {
            commands.Add(Read(payload, ref reader) ?? throw OldFields.Malformed("a vnode's command"));
        }

        return reader.AtEnd ? commands : throw OldFields.Malformed("a vnode's log entry");
    }

    private static JobCommand? Read(ReadOnlyMemory<byte> payload, ref ByteReader reader)
    {
        var kind = (JobCommandKind)reader.U8();
        var head = new CommandHead(reader.Bool() ? reader.Request() : RequestId.None, default, reader.Time());
        return kind switch
        {
            JobCommandKind.Create => ReadWrite<CreateJob>(head, payload, ref reader),
            JobCommandKind.Upsert => ReadWrite<UpsertJob>(head, payload, ref reader),
            JobCommandKind.Cancel => ReadAction<CancelJob>(head, ref reader),
            JobCommandKind.RunNow => ReadAction<RunJobNow>(head, ref reader),
            JobCommandKind.Redrive => ReadAction<RedriveJob>(head, ref reader),
            JobCommandKind.Claim => ReadClaim(head, ref reader),
            JobCommandKind.Outcome => ReadOutcome(head, ref reader),
            JobCommandKind.Expire => ReadEnd<ExpireJob>(head, ref reader),
            JobCommandKind.RouteGone => ReadEnd<EndJobWithoutRoute>(head, ref reader),
            JobCommandKind.Refile => RefileJob.Read(head, ref reader),
            JobCommandKind.AdvanceDueFloor => AdvanceDueFloor.Read(head, ref reader),
            JobCommandKind.AdvanceFinishedFloor => AdvanceFinishedFloor.Read(head, ref reader),
            JobCommandKind.FenceRoute => new FenceRoute
            {
                Head = head,
                Route = reader.Route(),
                RouteRevision = reader.Number(),
                IsForced = reader.Bool(),
            },
            _ => null,
        };
    }

    private static T ReadWrite<T>(in CommandHead head, ReadOnlyMemory<byte> payload, ref ByteReader reader)
        where T : WriteJob, new() => new()
        {
            Head = head,
            Key = reader.Key(),
            TriggerTime = reader.Time(),
            Content = JobContent.Read(payload, ref reader, out var routeRevision),
            RouteRevision = routeRevision,
            Fingerprint = reader.U128(),
            IfMatch = reader.OptionalNumber(),
        };

    private static T ReadAction<T>(in CommandHead head, ref ByteReader reader)
        where T : ClientCommand, new() => new() { Head = head, Key = reader.Key(), IfMatch = reader.OptionalNumber() };

    private static T ReadEnd<T>(in CommandHead head, ref ByteReader reader)
        where T : EndJob, new()
    {
        var command = new T { Head = head, Key = reader.Key(), Version = reader.Number() };
        reader.Bool(); // Unused.
        return command;
    }

    private static ClaimJob ReadClaim(in CommandHead head, ref ByteReader reader) => new()
    {
        Head = head,
        Key = reader.Key(),
        Version = reader.Number(),
        Attempt = reader.VarInt(),
        Route = reader.Route(),
        RouteRevision = reader.Number(),
        RouteCreated = reader.Number(),
        Mode = (DeliveryMode)reader.Closed(0, (byte)DeliveryMode.AtMostOnce),
        TimeoutMs = reader.VarInt(),
        AttemptsMax = reader.VarInt(),
        Due = reader.Time(),
        SendBy = reader.Time(),
        Supersedes = reader.Number(),
    };

    private static RecordOutcome ReadOutcome(in CommandHead head, ref ByteReader reader) => new()
    {
        Head = head,
        Key = reader.Key(),
        Version = reader.Number(),
        Claim = reader.Number(),
        Outcome = (OutcomeKind)reader.Closed((byte)OutcomeKind.Complete, (byte)OutcomeKind.Abandon),
        At = reader.Time(),
        HttpStatus = reader.U16(),
        Error = (AttemptError)reader.Closed(0, (byte)AttemptError.TargetForbidden),
        DurationMs = reader.VarInt(),
        Due = reader.Time(),
        WroteNothing = reader.Bool(),
    };
}
