using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Schedules;

/// <summary>The last success of a schedule, and the time whose success it awaits. A time of 0 means none.</summary>
/// <remarks>Only a schedule with <see cref="AlertTerms"/> stores it. Format: docs/formats/schedule.md.</remarks>
public readonly record struct SuccessWatch
{
    /// <summary>The newest nominal time whose job was delivered.</summary>
    public UnixMs Succeeded { get; init; }

    /// <summary>When that job was delivered.</summary>
    public UnixMs SucceededAt { get; init; }

    /// <summary>No wait for a success begins earlier. This is when the alert was added, a pause ended, or a late
    /// success came.</summary>
    public UnixMs NotBefore { get; init; }

    /// <summary>The nominal time that awaits a success of its own job or of a later one.</summary>
    public UnixMs Awaited { get; init; }

    /// <summary>When the wait for that success began.</summary>
    public UnixMs AwaitedSince { get; init; }

    /// <summary>The deadline that has passed. It is set together with the creation of the alert.</summary>
    public UnixMs OverdueSince { get; init; }

    /// <summary>The part of the wait that does not count.</summary>
    public ClosedTime Closed { get; init; }

    public bool IsOverdue => OverdueSince != default;

    /// <summary>Whether a success is awaited, and the alert has not been created.</summary>
    internal bool IsCounting => Awaited != default && !IsOverdue;

    /// <summary>Whether a change of the route's hours can change the deadline.</summary>
    internal bool FollowsHours => IsCounting && Closed.HasHours;

    internal bool IsPlausible => Array.TrueForAll(
        [Succeeded, SucceededAt, NotBefore, Awaited, AwaitedSince, OverdueSince],
        static time => time.Value is >= 0 and <= JobRow.TimeMsMax)
        && (Awaited != default || (!IsOverdue && Closed == default));

    /// <summary>Begins to wait, unless an earlier time is awaited or a later one has succeeded.</summary>
    internal SuccessWatch Awaiting(UnixMs nominal, UnixMs due) => Awaited != default || nominal <= Succeeded
        ? this
        : this with { Awaited = nominal, AwaitedSince = due > NotBefore ? due : NotBefore };

    internal SuccessWatch Ended() =>
        this with { Awaited = default, AwaitedSince = default, OverdueSince = default, Closed = default };

    /// <summary>Applies the route's known hours to a wait that has just begun.</summary>
    internal SuccessWatch WithHours(ClosedTime known, UnixMs from) =>
        IsCounting && Closed == default ? this with { Closed = known.ForWait(AwaitedSince, from) } : this;

    internal SuccessWatch WithNotBefore(UnixMs time) => time > NotBefore ? this with { NotBefore = time } : this;

    internal SuccessWatch WithSuccess(UnixMs nominal, UnixMs at) =>
        nominal < Succeeded ? this : this with { Succeeded = nominal, SucceededAt = at };

    internal void Write(ByteWriter writer)
    {
        writer.VarI64(Succeeded.Value);
        writer.VarI64(SucceededAt.Value);
        writer.VarI64(NotBefore.Value);
        writer.VarI64(Awaited.Value);
        writer.VarI64(AwaitedSince.Value);
        writer.VarI64(OverdueSince.Value);
        if (Closed != default)
        {
            Closed.Write(writer);
        }
    }

    /// <summary>An empty watch is never written, so it is malformed.</summary>
    internal static SuccessWatch Read(ref ByteReader reader)
    {
        var watch = new SuccessWatch
        {
            Succeeded = reader.Time(),
            SucceededAt = reader.Time(),
            NotBefore = reader.Time(),
            Awaited = reader.Time(),
            AwaitedSince = reader.Time(),
            OverdueSince = reader.Time(),
            Closed = reader.Remaining == 0 ? default : ClosedTime.Read(ref reader),
        };
        if (watch == default)
        {
            reader.Fail();
        }

        return watch;
    }
}
