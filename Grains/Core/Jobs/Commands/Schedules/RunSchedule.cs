using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Creates an extra job that is due now, even during a pause or an overlap. The answer has the job's version,
/// from which <see cref="OccurrenceId.NameOfRun"/> gives its name.</summary>
public sealed record RunSchedule : ScheduleCommand
{
    public override JobCommandKind Kind => IfIdle ? JobCommandKind.RunIdleSchedule : JobCommandKind.RunSchedule;

    /// <summary>Whether the run is refused with <see cref="ErrorCode.TooLate"/> while a job is unfinished.</summary>
    public bool IfIdle { get; init; }

    internal override bool NeedsRetention => false;

    internal static RunSchedule Read(in CommandHead head, ref ByteReader reader) =>
        new() { Common = ReadCommon(head, ref reader) };

    private protected override JobAnswer Change(ApplyContext vnode, ScheduleRow? stored)
    {
        var (jobs, name) = (new OccurrenceJobs(vnode, Key), OccurrenceId.NameOfRun(vnode.Number));
        if (IfIdle && jobs.IsAnyOpen(stored!))
        {
            return new JobAnswer(ErrorCode.TooLate);
        }

        var refusal = jobs.Find(name) is null ? jobs.LimitOf(stored!, Terms) : ErrorCode.ProposalLost;
        if (refusal != ErrorCode.None)
        {
            return new JobAnswer(refusal);
        }

        var answer = vnode.Done() with { Version = vnode.Number, TriggerTime = Time, IsNew = true };
        return Store(vnode, stored, jobs.Create(stored!, name, Time, Time, Salt), answer);
    }
}
