using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Creates the job of one past nominal time, unless that time has had one. The job is due now.
/// <see cref="JobAnswer.IsNew"/> is true if it was created. The filled ranges make a repeat harmless, so the request is
/// not remembered.</summary>
public sealed record BackfillSchedule : ScheduleCommand
{
    public override JobCommandKind Kind => JobCommandKind.BackfillSchedule;

    public Occurrence Occurrence { get; init; }

    /// <summary>A range around the occurrence that has no other nominal time. It counts as filled afterwards.</summary>
    public TimeRange Range { get; init; }

    /// <summary>Returns a command for each time of a range, up to a limit. They are void if the schedule changes.
    /// </summary>
    public static List<BackfillSchedule> For(
        JobKey key, ScheduleRow row, Timeline timeline, TimeRange range, int countMax)
    {
        var (commands, cursor) = (new List<BackfillSchedule>(), new TimetableCursor(range.From - 1));
        while (commands.Count < countMax && timeline.Next(cursor) is { } next && next.Time <= range.To)
        {
            var covered = new TimeRange(cursor.Reached + 1, next.Time);
            commands.Add(new BackfillSchedule { Key = key, IfMatch = row.Version, Occurrence = next, Range = covered });
            cursor = cursor.After(next);
        }

        return commands;
    }

    internal override bool NeedsRetention => false;

    internal static BackfillSchedule Read(in CommandHead head, ref ByteReader reader) => new()
    {
        Common = ReadCommon(head, ref reader),
        Occurrence = Occurrence.Read(ref reader),
        Range = TimeRange.Read(ref reader),
    };

    private protected override void WriteFields(ByteWriter writer)
    {
        base.WriteFields(writer);
        Occurrence.Write(writer);
        Range.Write(writer);
    }

    private protected override JobAnswer Change(ApplyContext vnode, ScheduleRow? stored)
    {
        var (row, nominal) = (stored!, Occurrence.Time);
        if (nominal == default || nominal > Time || nominal < Range.From || nominal > Range.To)
        {
            return new JobAnswer(ErrorCode.InvalidRequest);
        }

        if (row.Filled.HasForgotten(new TimeRange(nominal, nominal)))
        {
            return new JobAnswer(ErrorCode.RangeForgotten);
        }

        var (jobs, name) = (new OccurrenceJobs(vnode, Key), row.NameOf(Occurrence));
        if (row.Filled.Contains(Occurrence) || jobs.Find(name) is not null)
        {
            return vnode.Done();
        }

        if (jobs.LimitOf(row, Terms) is not ErrorCode.None and var limit)
        {
            return new JobAnswer(limit);
        }

        var next = jobs.Create(row, name, nominal, Time, Salt);
        vnode.Schedules.Put(Key, row, next with { Settled = row.Settled.With(FilledRange.Of(Range, Occurrence)) });
        return vnode.Done() with { Version = vnode.Number, IsNew = true };
    }
}
