using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Simulation.Checkers.Schedules;

/// <summary>The success that one schedule owes, by the rules of docs/schedules.md.</summary>
internal sealed class AlertModel(ScheduleModel schedule)
{
    public ScheduleModel Schedule => schedule;

    /// <summary>Null while the schedule has no alert.</summary>
    public AlertTerms? Terms { get; set; }

    /// <summary>The oldest time without a success, and when its wait began.</summary>
    public (UnixMs Nominal, UnixMs From)? Owed { get; set; }

    public bool HasAlerted { get; set; }

    /// <summary>The wait that the last alert has reported.</summary>
    public (UnixMs Nominal, UnixMs From)? Reported { get; set; }

    /// <summary>The last wait whose alert has got its end.</summary>
    public (UnixMs Nominal, UnixMs From)? Ended { get; set; }

    /// <summary>Whether the route has had hours. They only delay the deadline, by a time that this model lacks.
    /// </summary>
    public bool HasHours { get; set; }

    public (UnixMs Nominal, UnixMs At) Success { get; set; }

    /// <summary>The end of the last pause or run of failures, or the time at which the alert was added.</summary>
    public UnixMs FreshAt { get; private set; }

    /// <summary>The newest jobs that have never finished, oldest first.</summary>
    public List<string> Open { get; } = [];

    /// <summary>When the alert must be created; null if none is to come.</summary>
    public UnixMs? Deadline => HasAlerted ? null : Owed?.From + Terms?.AfterMs;

    public void Owe(UnixMs nominal, UnixMs due)
    {
        if (Terms is not null && nominal > Success.Nominal)
        {
            Owed ??= (nominal, due > FreshAt ? due : FreshAt);
        }
    }

    public void Forgive()
    {
        Owed = null;
        HasAlerted = false;
    }

    public void Refresh(UnixMs time) => FreshAt = time > FreshAt ? time : FreshAt;

    /// <summary>After a step back, waits count from the corrected time. An alert lasts until a success.</summary>
    public void Rewind(UnixMs time)
    {
        FreshAt = time;
        Success = Success with { Nominal = Reachable(Success.Nominal) };
        if (HasAlerted)
        {
            Owed = Owed!.Value with { Nominal = Reachable(Owed.Value.Nominal) };
        }
        else if (Owed?.From > time)
        {
            Forgive();
        }

        UnixMs Reachable(UnixMs nominal) =>
            nominal > time && nominal > schedule.Cursor.Reached ? schedule.Cursor.Reached : nominal;
    }

    /// <summary>Begins anew, when an alert is added or removed.</summary>
    public void Reset(UnixMs time)
    {
        Forgive();
        Success = default;
        FreshAt = time;
    }
}
