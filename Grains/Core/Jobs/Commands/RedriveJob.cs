using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Sends a dead or unknown job again, with the same version.</summary>
public sealed record RedriveJob : ClientCommand
{
    /// <summary>A redriven job uses whichever route has the name when it is sent.</summary>
    internal static readonly CommandNumber AnyRevision = new(long.MaxValue);

    public override JobCommandKind Kind => JobCommandKind.Redrive;

    internal static RedriveJob Read(in CommandHead head, ref ByteReader reader) =>
        new() { Head = head, Key = reader.Key(), IfMatch = reader.OptionalNumber() };

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        writer.Optional(IfMatch);
    }

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        if (!TryFind(vnode, out var row, out var answer))
        {
            return answer;
        }

        if (!row.KeepsBody)
        {
            return vnode.Refused(ErrorCode.NotRedrivable, Key, row);
        }

        if ((CheckMemory(vnode, row) ?? vnode.CheckGrowth(addsJob: true, addsBytes: false)) is { } refused)
        {
            return refused;
        }

        answer = SameVersion(vnode, row, row.AttemptCount == 0 ? JobState.Scheduled : JobState.Retrying);
        vnode.Wait(Key, row, row with
        {
            State = answer.State,

            // The command's clock may be behind, and a deleted route ends jobs that are not due yet.
            Due = row.NotBeforeTrigger(Time),
            ArmedAt = vnode.ArmedAt,
            TriedSince = default,
            FailedCount = 0,
            RouteRevision = AnyRevision,
            Content = row.Content with { ExpireAfterMs = 0 },
            FinishedAt = default,
            RetentionShiftMs = 0,
            LastClaim = default,
            Requests = Remember(vnode, row, answer),
        });
        return answer;
    }
}
