using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Lanes;
using TimeMachine.Core.Jobs.Losses;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs;

/// <summary>A vnode's state as a command sees it, and the steps that several commands share.</summary>
internal sealed class ApplyContext(IRowStore store, JobOptions options)
{
    private DatabaseTerms _terms;

    public JobOptions Options => options;

    public IRowStore Store => store;

    public JobTable Jobs { get; } = new(store, options);

    public OperationTable Operations => Jobs.Operations;

    public ScheduleTable Schedules => field ??= new ScheduleTable(store, Jobs);

    public JobProbe Probe => field ??= new JobProbe(Jobs);

    public LanePlaces Places => field ??= new LanePlaces(this);

    public LaneWrites LaneWrites => field ??= new LaneWrites(this);

    public WrongTimes WrongTimes => field ??= new WrongTimes(this);

    public LaneBarriers Barriers => field ??= new LaneBarriers(this);

    public LossTable Losses => field ??= new LossTable(this);

    public RouteFences Fences { get; } = new();

    public DueInserts Inserts { get; } = new();

    public UnixMs DueFloor { get; set; }

    public LogIndex Applied { get; set; }

    public long NumbersAhead { get; set; }

    public RestartMark LastRestart { get; set; }

    public LogClock Clock { get; set; }

    public ApplyOutput Output { get; set; } = new();

    /// <summary>The rules of the present entry.</summary>
    public ReplayRules Rules { get; set; }

    /// <summary>The number of the command that is being applied.</summary>
    public CommandNumber Number { get; private set; }

    /// <summary>That command's time. It may fall: with a time that only rises, one wrong clock would expire or hold
    /// back all later jobs.</summary>
    public UnixMs Time { get; private set; }

    /// <summary>The <see cref="JobRow.ArmedAt"/> of a wait that this command computes.</summary>
    public UnixMs ArmedAt => Rules.AreBefore04 ? default : Time;

    public JobAnswer Apply(JobCommand command, int position)
    {
        Number = CommandNumber.At(Applied + NumbersAhead, position);
        Time = command.Time;
        Clock = Clock.After(Time);
        _terms = command.Terms;
        Jobs.Changes = Output.Changes;
        Jobs.Changes.BeginCommand(Time);
        Jobs.LaneMembers.Time = Time;
        Jobs.Index.SeesSuccessors = !Rules.AreBefore04;
        Operations.SeesSuccessors = !Rules.AreBefore04;
        Operations.Time = Rules.AreBefore04 ? default : Time;
        if (!Rules.AreBefore04)
        {
            Jobs.Waits.NoteTime(Number, Time, hasSchedules: Schedules.Count > 0);
        }

        var answer = command is WriteJob write ? LaneWrites.Apply(write) : command.Apply(this);

        // These steps write other versions and jobs, so they wait until the command has finished its own.
        Debouncing.PromoteSuccessors(this);
        if (Jobs.Lanes.Opened.Count > 0)
        {
            Places.Settle();
        }

        return answer;
    }

    public void RaiseNumbers(LogIndex from)
    {
        NumbersAhead = Math.Max(NumbersAhead, from - Applied);
        Number = CommandNumber.At(Applied + NumbersAhead, Number.Position);
    }

    /// <summary>Returns whether a stored time shows that the clock has stepped back since it was written.</summary>
    public bool IsTakenBack(UnixMs earlier) =>
        !Rules.AreBefore04 && ClockSteps.IsTakenBack(earlier, Time);

    public bool IsExpired(JobRow row) => row.Content.ExpireAfterMs > 0 && Time > row.ExpiresAt;

    /// <summary>Returns the refusal if the database has reached a limit that a change would exceed further.</summary>
    public JobAnswer? CheckGrowth(bool addsJob, bool addsBytes)
    {
        var isRefused = _terms.Refusal == ErrorCode.DatabaseJobsFull
            ? addsJob
            : addsBytes && _terms.Refusal == ErrorCode.DatabaseBytesFull;
        return isRefused && !Rules.AreBefore01 ? new JobAnswer(_terms.Refusal) : null;
    }

    /// <summary>Writes a job that waits for an attempt. It is parked if its lane has no place for it.</summary>
    public void Wait(JobKey key, JobRow? old, JobRow next)
    {
        if (next.InBacklog || next.IsParked)
        {
            next = next with { InBacklog = false, IsParked = false };
        }

        if (next.IsInLane)
        {
            next = Places.Place(key, old, next);
            if (!next.IsParked)
            {
                Places.Arm(key, old, next);
                return;
            }
        }

        if (IsTakenBack(next.ArmedAt) && next.TriggerTime < old?.TriggerTime)
        {
            // A rewind has deferred this wait until the old trigger time, so the leader must begin another one.
            Jobs.Waits.Clock.Raise(next.ArmedAt);
        }

        if (next.IsParked)
        {
            Jobs.Put(key, old, next);
        }
        else
        {
            Arm(key, old, next);
        }
    }

    /// <summary>Writes a job into the due index.</summary>
    public void Arm(JobKey key, JobRow? old, JobRow next)
    {
        NoteDue(next.Due);
        Jobs.Put(key, old, next);
        EmitArmed(key, next);
    }

    /// <summary>Notes a row in the due index, and lowers the floor if the row is below it.</summary>
    public void NoteDue(UnixMs due)
    {
        if (due < DueFloor)
        {
            DueFloor = due;
        }

        Inserts.Add(Applied, due);
    }

    public void Finish(JobKey key, JobRow old, JobRow row, JobState state, bool isForReplay = false)
    {
        var keepsBody = JobRow.IsKept(state);
        Jobs.Put(key, old, row.EndedAs(state, Rules, Time, RetainedFrom(keepsBody), isForReplay));
        if (keepsBody)
        {
            var last = row.Attempts.Count > 0 ? row.Attempts[^1] : default;
            Output.Undelivered.Add(new UndeliveredJob(row.Route, state, last.Error, last.HttpStatus));
        }

        if (row.Content.Nominal != default)
        {
            OccurrenceJobs.OnFinished(this, key, row.Content.Nominal, state);
        }
    }

    /// <summary>Returns the time from which a job's retention counts. It is never below the floor.</summary>
    public UnixMs RetainedFrom(bool keepsBody)
    {
        var floor = keepsBody ? Jobs.Floors.DeadFloor : Jobs.Floors.FinishedFloor;
        var now = !Rules.AreBefore04 ? Jobs.Finished.Clock.At(Time) : Time;
        var from = now + (keepsBody ? _terms.DeadExtraMs : _terms.FinishedExtraMs);
        return from > floor ? from : floor;
    }

    /// <summary>Cuts a history to the attempts that a job keeps.</summary>
    public List<AttemptRecord> Newest(List<AttemptRecord> attempts)
    {
        attempts.RemoveRange(0, Math.Max(0, attempts.Count - options.AttemptsKept));
        return attempts;
    }

    public void Emit(in JobEffect effect) => Output.Effects.Add(effect);

    public void Emit(in ScheduleEvent happened) => Output.ScheduleEvents.Add(happened);

    public void EmitArmed(JobKey key, JobRow row) => Emit(JobEffect.Of(JobEffectKind.Armed, key, row));

    public void EmitDisarmed(JobKey key, JobRow row) =>
        Emit(new JobEffect(JobEffectKind.Disarmed, key, row.Version, row.Route) { Due = row.Due });

    public JobAnswer Done() => new(ErrorCode.None) { Offset = Number.Index };

    public JobAnswer Changed(JobRow row, JobState state) =>
        new(ErrorCode.None, row.Version, state) { Offset = Number.Index };

    public JobAnswer Refused(ErrorCode code, JobKey key, JobRow? row) => row is null
        ? new JobAnswer(code)
        : new JobAnswer(code, row.NewestVersion, Jobs.StateOf(key, row)) { AttemptCount = Jobs.AttemptsOf(key, row) };
}
