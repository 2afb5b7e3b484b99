using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>The part that a move, a run-now and a replay share: a new trigger time for the same content.</summary>
public abstract record RescheduleJob : ClientCommand
{
    /// <inheritdoc cref="WriteJob.Salt"/>
    public ulong Salt { get; init; }

    /// <summary>The new trigger time of a move. The others use <see cref="JobCommand.Time"/> instead.</summary>
    public UnixMs TriggerTime { get; init; }

    /// <summary>The revision of the leader's route table.</summary>
    public CommandNumber RouteRevision { get; init; }

    internal static T Read<T>(in CommandHead head, ref ByteReader reader)
        where T : RescheduleJob, new() => new()
        {
            Head = head,
            Key = reader.Key(),
            Salt = reader.U64(),
            TriggerTime = reader.Time(),
            RouteRevision = reader.Number(),
            IfMatch = reader.OptionalNumber(),
        };

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        writer.U64(Salt);
        writer.VarI64(TriggerTime.Value);
        writer.VarI64(RouteRevision.Value);
        writer.Optional(IfMatch);
    }

    /// <summary>Writes the new version, with the limits and in the order of its lane.</summary>
    private protected JobAnswer WriteVersion(ApplyContext vnode, JobRow row, UnixMs triggerTime)
    {
        if (row.Successor is { } successor)
        {
            return MoveSuccessor(vnode, row, successor, InOrder(vnode, successor, triggerTime));
        }

        if (!row.Content.Lane.IsSet || vnode.Rules.AreBefore04)
        {
            return Write(vnode, row, triggerTime, due: triggerTime);
        }

        if (KnownRow is not null)
        {
            // The trigger time of a retrying job still gives its position, and its due time the end of its backoff.
            var position = row.State == JobState.Retrying ? row.TriggerTime + (triggerTime - row.Due) : triggerTime;
            return Write(vnode, row, new UnixMs(Math.Max(1, position.Value)), due: triggerTime);
        }

        var inOrder = InOrder(vnode, row, triggerTime);
        return Write(vnode, row, inOrder, due: inOrder);
    }

    private UnixMs InOrder(ApplyContext vnode, JobRow version, UnixMs triggerTime) =>
        HasDelay && version.Content.Lane.IsSet ? vnode.LaneWrites.AfterFall(Key, triggerTime) : triggerTime;

    private JobAnswer Write(ApplyContext vnode, JobRow row, UnixMs triggerTime, UnixMs due)
    {
        var answer = NewVersion(vnode, row, triggerTime);
        var content = ContentOf(vnode, row);
        if (row.IsUnfinished)
        {
            vnode.EmitDisarmed(Key, row);
        }

        vnode.Wait(Key, row, row with
        {
            State = JobState.Scheduled,
            Version = vnode.Number,
            Salt = Salt,
            TriggerTime = triggerTime,
            Due = due,
            ArmedAt = default,
            TriedSince = default,
            RouteRevision = NewestRevision(row),
            AttemptCount = 0,
            FailedCount = 0,
            Attempts = [],
            LastStatus = 0,
            LatenessMs = 0,
            FinishedAt = default,
            RetentionShiftMs = 0,
            Debounce = null,

            // Many replayed jobs may queue up at once. If one expired there, it would lose its meta unsent.
            Content = row.IsUnfinished ? content.WithProgress(null) : content with { ExpireAfterMs = 0 },
            Requests = Remember(vnode, row, answer),
        });
        if (!vnode.Rules.AreBefore01)
        {
            vnode.Operations.OnRescheduled(Key, row.Version, vnode.Number);
        }

        return answer;
    }

    private protected CommandNumber NewestRevision(JobRow row) =>
        row.RouteRevision > RouteRevision ? row.RouteRevision : RouteRevision;

    /// <summary>The new time applies to the newest content. The earlier version continues until then.</summary>
    private JobAnswer MoveSuccessor(ApplyContext vnode, JobRow row, JobRow successor, UnixMs triggerTime)
    {
        var moved = successor with
        {
            Version = vnode.Number,
            Salt = Salt,
            TriggerTime = triggerTime,
            Due = triggerTime,
            RouteRevision = NewestRevision(successor),
            Content = ContentOf(vnode, successor),
            Debounce = null,
        };
        var answer = NewVersion(vnode, row, triggerTime);
        if (triggerTime <= row.Due || triggerTime <= Time)
        {
            vnode.EmitDisarmed(Key, row);
            vnode.Wait(Key, row, moved with { Requests = Remember(vnode, row, answer) });
        }
        else
        {
            answer = answer.AsSuccessor();
            vnode.Jobs.Put(Key, row, row.WithSuccessor(moved) with { Requests = Remember(vnode, row, answer) });
        }

        vnode.Operations.OnRescheduled(Key, successor.Version, vnode.Number);
        return answer;
    }

    private JobContent ContentOf(ApplyContext vnode, JobRow row) => row.Content.Lane.IsSet
        ? vnode.LaneWrites.WithLimitsOfLane(Key, row.Content) with { LaneRank = LaneRankOf(vnode, row) }
        : row.Content;

    /// <summary>A bulk operation gives one version to many jobs, so each keeps its old rank. Replayed jobs also get one
    /// trigger time, so they are ranked by the claims under which they ran.</summary>
    private CommandNumber LaneRankOf(ApplyContext vnode, JobRow row)
    {
        if (KnownRow is null)
        {
            return CommandNumber.None;
        }

        var hasRun = !row.IsUnfinished && row.LastClaim != CommandNumber.None;
        return hasRun && !vnode.Rules.AreBefore04 ? row.LastClaim : row.LaneRank;
    }
}
