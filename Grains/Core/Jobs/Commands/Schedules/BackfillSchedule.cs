using System.Collections.Immutable;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Timetables;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Creates the jobs of consecutive past nominal times, except for times that have had one. The jobs are due
/// now. The filled ranges make a repeat harmless, so the request is not remembered.</summary>
/// <remarks>The command may handle only its first times; see <see cref="JobAnswer.FilledThrough"/>.</remarks>
public sealed record BackfillSchedule : ScheduleCommand
{
    /// <summary>The most times of one command. Triggers wait while it is applied.</summary>
    public const int TimesMax = 128;

    public override JobCommandKind Kind =>
        Later.IsEmpty ? JobCommandKind.BackfillSchedule : JobCommandKind.BackfillRun;

    /// <summary>The first time.</summary>
    public Occurrence Occurrence { get; init; }

    /// <summary>A range around the first time that has no other nominal time. It counts as filled afterwards.</summary>
    public TimeRange Range { get; init; }

    /// <summary>The times that follow the first one in the timetable, without a gap.</summary>
    public ImmutableArray<Occurrence> Later { get; init; } = [];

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

    /// <summary>Joins the first commands that <see cref="For"/> has returned, as far as their ranges touch.</summary>
    public static BackfillSchedule Join(ReadOnlySpan<BackfillSchedule> commands)
    {
        var later = new List<Occurrence>();
        for (var i = 1; i < Math.Min(commands.Length, TimesMax); i++)
        {
            if (commands[i].Range.From != commands[i - 1].Range.To + 1)
            {
                break;
            }

            later.Add(commands[i].Occurrence);
        }

        return commands[0] with { Later = [.. later] };
    }

    internal override bool NeedsRetention => false;

    internal static BackfillSchedule Read(in CommandHead head, ref ByteReader reader) => new()
    {
        Common = ReadCommon(head, ref reader),
        Occurrence = Occurrence.Read(ref reader),
        Range = TimeRange.Read(ref reader),
    };

    internal static BackfillSchedule? ReadRun(in CommandHead head, ref ByteReader reader) =>
        Read(head, ref reader) with { Later = reader.List(TimesMax - 1, Occurrence.Read) } is { Later.Length: > 0 } run
            ? run
            : null;

    private protected override void WriteFields(ByteWriter writer)
    {
        base.WriteFields(writer);
        Occurrence.Write(writer);
        Range.Write(writer);
        if (!Later.IsEmpty)
        {
            writer.List(Later, static (to, occurrence) => occurrence.Write(to));
        }
    }

    private protected override JobAnswer Change(ApplyContext vnode, ScheduleRow? stored)
    {
        var (row, answer) = (stored!, vnode.Done());
        for (var i = 0; i <= Later.Length; i++)
        {
            var occurrence = i == 0 ? Occurrence : Later[i - 1];
            var range = i == 0 ? Range : new TimeRange(answer.FilledThrough + 1, occurrence.Time);
            var (refusal, next) = Fill(vnode, row, occurrence, range, Salt + (ulong)i);
            if (refusal != ErrorCode.None)
            {
                // A refusal promises that nothing was changed. After the first time, the next request gets it.
                if (i == 0)
                {
                    answer = new JobAnswer(refusal);
                }

                break;
            }

            var createdCount = answer.FilledCount + (next is null ? 0 : 1);
            answer = answer with { FilledThrough = occurrence.Time, FilledCount = createdCount };
            row = next ?? row;
        }

        if (answer.FilledCount == 0)
        {
            return answer;
        }

        vnode.Schedules.Put(Key, stored, row);
        return answer with { Version = vnode.Number, IsNew = true };
    }

    /// <returns>The schedule with the new job; null if no job was created.</returns>
    private (ErrorCode Refusal, ScheduleRow? Next) Fill(
        ApplyContext vnode, ScheduleRow row, Occurrence occurrence, TimeRange range, ulong salt)
    {
        var nominal = occurrence.Time;
        if (nominal == default || nominal > Time || nominal < range.From || nominal > range.To)
        {
            return (ErrorCode.InvalidRequest, null);
        }

        if (row.Filled.HasForgotten(new TimeRange(nominal, nominal)))
        {
            return (ErrorCode.RangeForgotten, null);
        }

        var (jobs, name) = (new OccurrenceJobs(vnode, Key), row.NameOf(occurrence));
        if (row.Filled.Contains(occurrence) || jobs.Find(name) is not null)
        {
            return (ErrorCode.None, null);
        }

        if (jobs.LimitOf(row, Terms) is not ErrorCode.None and var limit)
        {
            return (limit, null);
        }

        var next = jobs.Create(row, name, nominal, Time, salt);
        return (ErrorCode.None, next with { Settled = row.Settled.With(FilledRange.Of(range, occurrence)) });
    }
}
