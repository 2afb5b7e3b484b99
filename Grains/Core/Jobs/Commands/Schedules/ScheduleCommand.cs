using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>A client's change of one schedule. The schedule remembers the answer, so that a repeat has no second
/// effect. A successful answer has the schedule as its body, unless the schedule is deleted.</summary>
public abstract record ScheduleCommand : KeyedCommand
{
    /// <summary>The version that the schedule must have; -1 if it must not exist; null for any.</summary>
    public CommandNumber? IfMatch { get; init; }

    /// <summary>The revision of the leader's route table.</summary>
    public CommandNumber RouteRevision { get; init; }

    /// <summary>The random part of the <c>webhook-id</c>, if the command creates a job.</summary>
    public ulong Salt { get; init; }

    /// <summary>Sets the common fields of a decoded command.</summary>
    private protected Target Common
    {
        init => (Head, Key, IfMatch, RouteRevision, Salt) = value;
    }

    internal sealed override JobAnswer Apply(ApplyContext vnode)
    {
        if (Time.Value is <= 0 or > Timetable.TimeMsMax)
        {
            // The row could not store this time.
            return new JobAnswer(ErrorCode.InvalidRequest);
        }

        var stored = vnode.Schedules.Find(Key);
        var row = stored is { State: ScheduleState.Deleted } ? null : stored;
        if (RequestId != RequestId.None && stored?.Requests.AnswerTo(RequestId) is { } known)
        {
            return known.IsOk ? known with { Body = ViewOf(row) } : known;
        }

        if (row is null && this is not (PutSchedule or RestoreSchedule))
        {
            return new JobAnswer(ErrorCode.ScheduleNotFound);
        }

        if (IfMatch is { } wanted && (wanted.Value < 0 ? row is not null : row?.Version != wanted))
        {
            return new JobAnswer(ErrorCode.VersionMismatch, row?.Version ?? default);
        }

        // A schedule that was changed often can still be stopped.
        var reserve = this is PauseSchedule or DeleteSchedule ? JobOptions.CancelsReserve : 0;
        var isBusy = RequestId != RequestId.None && !RequestId.IsDrawn
            && stored?.Requests.IsFull(vnode.Clock.Now, vnode.Options, reserve) == true;
        return isBusy ? new JobAnswer(ErrorCode.TooManyRequests) : Change(vnode, stored);
    }

    /// <param name="vnode">The state.</param>
    /// <param name="stored">The row. It is null or deleted only for commands that create a schedule.</param>
    private protected abstract JobAnswer Change(ApplyContext vnode, ScheduleRow? stored);

    /// <summary>Writes the new row, which remembers the answer. By default, the answer has the row's version.</summary>
    private protected JobAnswer Store(ApplyContext vnode, ScheduleRow? stored, ScheduleRow next, JobAnswer? with = null)
    {
        var isNew = stored is null or { State: ScheduleState.Deleted };
        var answer = with ?? vnode.Done() with { Version = next.Version, IsNew = isNew };
        var requests = stored?.Requests ?? RequestMemory.Empty;
        next = next with { Requests = requests.With(RequestId, vnode.Clock.Now, answer, vnode.Options) };
        vnode.Schedules.Put(Key, stored, next);
        return answer with { Body = next.State == ScheduleState.Deleted ? null : ViewOf(next) };
    }

    private protected static Target ReadCommon(in CommandHead head, ref ByteReader reader)
    {
        var common = new Target(head, reader.Key(), reader.OptionalNumber(), reader.Number(), reader.U64());
        if (!reader.Failed && !OccurrenceId.IsScheduleKey(common.Key))
        {
            reader.Fail();
        }

        return common;
    }

    private protected override void WriteFields(ByteWriter writer)
    {
        writer.Bytes(Key.Bytes);
        writer.Optional(IfMatch);
        writer.VarI64(RouteRevision.Value);
        writer.U64(Salt);
    }

    /// <summary>Copies the meta. It can be a slice of the entry, whose memory is reused before the answer is read.
    /// The requests need no copy, because they are stored bytes or newly encoded.</summary>
    private ScheduleView? ViewOf(ScheduleRow? row)
    {
        if (row is null)
        {
            return null;
        }

        var content = row.Definition.Content with { Meta = row.Definition.Content.Meta.ToArray() };
        return new ScheduleView(Key, row with { Definition = row.Definition with { Content = content } });
    }

    private protected readonly record struct Target(
        CommandHead Head, JobKey Key, CommandNumber? IfMatch, CommandNumber RouteRevision, ulong Salt);
}
