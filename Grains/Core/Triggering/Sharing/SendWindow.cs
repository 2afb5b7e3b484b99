using TimeMachine.Core.Jobs;
using static TimeMachine.Core.Triggering.SendEvent;
using static TimeMachine.Core.Triggering.SendState;

namespace TimeMachine.Core.Triggering;

/// <summary>Limits the open attempts of one route on this node. The limit grows while the recipient accepts jobs. If
/// the recipient accepts nothing, the route is held: after a delay, it sends one probe at a time until one is
/// accepted.</summary>
/// <remarks>Failing jobs look like a failing recipient. So <see cref="Overtaking"/> lets untried jobs pass them, with
/// separate room and probes, and <see cref="Lanes"/> limits a refusal to its lane. Both work in every state.
/// <see cref="Scouts"/> find out whether only some lanes are at fault.</remarks>
internal sealed class SendWindow(TriggerOptions options)
{
    /// <summary>Takes the place of a hold's number for the probe of an overtaking job.</summary>
    public const int OvertakingProbe = -1;

    /// <summary>The jobs and lanes that have failed since the recipient last accepted a job, until they are enough for
    /// a hold.</summary>
    private readonly HashSet<JobKey> _failedJobs = [];
    private readonly RecentMinimum _fastestRequest = new(periodMs: 10_000);
    private readonly LaneExcuses _excuses = new(options);
    private readonly RecipientQueue _recipientQueue = new();
    private int _size = Math.Min(options.ConnectionsAtStart, options.ConnectionsPerRouteMax);
    private long _holdMs;
    private MonoMs _heldUntil;
    private MonoMs _acceptedAt;

    /// <summary>No untried job may probe before this time, because the recipient has requested a delay for the whole
    /// route. The oldest job probes first after such a delay.</summary>
    private MonoMs _askedUntil;

    /// <summary>The number of the current hold. A probe of an earlier hold cannot end it.</summary>
    private int _hold;

    /// <summary>The hold whose probe is open; 0 if there is none.</summary>
    private int _probing;

    /// <summary>The delay that the recipient requests after each accepted job of a paced route, in ms.</summary>
    private long _paceMs;

    /// <summary>The accepted jobs since the route was last held, including the probe that ended the hold.</summary>
    private int _acceptedCount;

    /// <summary>Whether the last accepted request was slow because of an overload, or bypassed a queue.</summary>
    private bool _isCrowded;

    /// <summary>The shortest duration of a recently accepted request, in ms.</summary>
    private long _fastestMs;

    /// <summary>How many jobs must still be accepted before the route has recovered from a requested delay.</summary>
    private int _rampCount;

    /// <summary>When the newest accepted request was sent; the epoch if none was accepted.</summary>
    public UnixMs AcceptedSentAt { get; private set; }

    public SendState State { get; private set; }

    public bool IsHeld => State != Open;

    public Overtaking Overtaking { get; } = new(options);

    public LaneDelays Lanes { get; } = new(options);

    public Scouts Scouts { get; } = new(options);

    /// <summary>How many attempts may be open while the route is not held.</summary>
    public int Size => _size;

    /// <summary>The table of transitions. An event that it does not list for a state leaves that state as it is.
    /// </summary>
    public static SendState Next(SendState state, SendEvent happened) => (state, happened) switch
    {
        (Open, Refused) => Suspect,
        (Suspect, Refused) => Held,
        (Open or Suspect, DelayRequested or Failing) => Held,
        (Open or Suspect, PaceRequested) => Paced,
        (Suspect or Held, ProbeAccepted) => Open,
        (Paced, PaceEnded) => Held,
        (Suspect or Held or Paced, JobsAtFault) => Open,
        _ => state,
    };

    /// <summary>How long until the next probe may be sent, in ms.</summary>
    public long HeldForMs(MonoMs now) => IsHeld ? Math.Max(0, _heldUntil - now) : 0;

    /// <summary>How long until an untried job may be sent as a probe, in ms.</summary>
    public long HeldForUntriedMs(MonoMs now) => Math.Max(0, MonoMs.Max(_askedUntil, Overtaking.ProbeAt) - now);

    /// <summary>Whether the recipient has accepted a job a moment ago.</summary>
    public bool IsAccepting(MonoMs now) => now - _acceptedAt < options.QuickMs;

    /// <summary>Whether lanes may get more requests than the window allows. They may not just after the recipient has
    /// requested a delay for the whole route, or while it has a queue.</summary>
    public bool MayPass(MonoMs now) => _rampCount == 0 && !_recipientQueue.IsDetected(now);

    /// <summary>Whether the oldest job may start, given the route's open attempts on this node. While the oldest jobs
    /// fail, they get half of the window, so that those that hang cannot fill it.</summary>
    public bool HasRoom(int openCount, MonoMs now)
    {
        if (IsHeld)
        {
            return _probing == 0 && now >= _heldUntil;
        }

        var isInShare = !Overtaking.IsOn || openCount - Overtaking.OpenCount < Math.Max(1, _size / 2);
        return openCount < RoomAt(now) && isInShare;
    }

    /// <summary>Whether the newest untried job may start before older jobs.</summary>
    public bool HasRoomToOvertake(int openCount, MonoMs now) =>
        IsHeld ? !Overtaking.IsProbing && HeldForUntriedMs(now) == 0 : openCount < RoomAt(now);

    /// <summary>Returns when a job may go as a scout; null if it may not. <paramref name="oldestAt"/> is
    /// <see cref="LaneRequests.OldestAt"/>.</summary>
    public MonoMs? ScoutTimeFor(in QueuedJob job, MonoMs? oldestAt)
    {
        if (_rampCount > 0 || State == Paced)
        {
            return null;
        }

        MonoMs? stalledAt = oldestAt is { } at ? MonoMs.Max(at, _acceptedAt) + options.StallMsBeside(_fastestMs) : null;
        var pausedUntil = MonoMs.Max(_askedUntil, _recipientQueue.PausedUntil);
        return Scouts.TimeFor(job, stalledAt, IsHeld) is { } time ? MonoMs.Max(time, pausedUntil) : null;
    }

    /// <summary>Starts an attempt.</summary>
    /// <returns>The number of the hold that it probes; 0 if it is not a probe. Pass this to <see cref="End"/> when the
    /// attempt ends, whatever its outcome.</returns>
    public int Begin(bool isOvertaking, MonoMs now)
    {
        Overtaking.OnBegun(isOvertaking, isProbe: IsHeld, now);
        if (isOvertaking)
        {
            return IsHeld ? OvertakingProbe : 0;
        }

        _probing = IsHeld ? _hold : 0;
        return _probing;
    }

    public void End(int probe, bool isOvertaking)
    {
        if (probe == _probing)
        {
            _probing = 0;
        }

        if (isOvertaking)
        {
            Overtaking.OnEnded(isProbe: probe == OvertakingProbe);
        }
    }

    /// <summary>Whether an attempt that has a connection may still be written. A probe may not be written if the
    /// response to an earlier request has extended the hold in the meantime.</summary>
    public bool MayWrite(int probe, MonoMs now) =>
        State is Open or Suspect || IsOvertakingProbe(probe, now) || (probe == _hold && now >= _heldUntil);

    /// <summary>Keeps the newest send time of an accepted job, unless the clock has stepped back since.</summary>
    public void NoteAccepted(UnixMs sentAt, UnixMs time) =>
        AcceptedSentAt = ClockSteps.IsTakenBack(AcceptedSentAt, time) ? sentAt : UnixMs.Max(sentAt, AcceptedSentAt);

    /// <summary>Records the duration of an accepted request. If it exceeds both a quarter of the timeout and twice the
    /// shortest recent duration, the recipient is overloaded, and the window shrinks by one.</summary>
    /// <remarks>The window grows for each passed request. It starts again if they prove to be in a queue.</remarks>
    public void NoteDuration(int durationMs, int timeoutMs, bool isPassed, MonoMs now)
    {
        _fastestMs = _fastestRequest.Add(durationMs, now);
        _isCrowded = durationMs > timeoutMs / 4 && durationMs / 2 > _fastestMs;
        if (_isCrowded)
        {
            _size = Math.Max(1, _size - 1);
        }

        _isCrowded |= _recipientQueue.IsBypassed(durationMs, timeoutMs, now);
        if (_recipientQueue.NoteAccepted(durationMs, timeoutMs, isPassed, now))
        {
            _size = Math.Min(_size, options.ConnectionsAtStart);
        }
    }

    /// <summary>Called when the recipient has accepted a job. A request from before a hold does not end it.
    /// <paramref name="openCount"/> includes this attempt and those that are about to begin.</summary>
    public void OnAccepted(int probe, int openCount, MonoMs now)
    {
        _failedJobs.Clear();
        _acceptedAt = now;
        _acceptedCount++;
        _excuses.OnAccepted();
        _rampCount = Math.Max(0, _rampCount - 1);
        Scouts.OnAccepted();
        if (State == Open)
        {
            var isTooSmall = openCount >= _size && !_isCrowded;
            _size = Math.Min(isTooSmall ? _size + 1 : _size, options.ConnectionsPerRouteMax);
        }
        else if (IsOvertakingProbe(probe, now))
        {
            LiftHold(now);
        }
        else if (State == Suspect || probe == _hold)
        {
            OnProbeAccepted(now);
        }
        else
        {
            Apply(PaceEnded);
        }
    }

    /// <summary>Called after <see cref="OnAccepted"/> if a scout was accepted, or requests that hang were passed while
    /// untried jobs wait. The window gets at least its first size, and grows as if they had been accepted.</summary>
    public void OnLanesAtFault(int passedCount)
    {
        if (State == Open && !_isCrowded)
        {
            _size = Math.Min(Math.Max(_size, options.ConnectionsAtStart) + passedCount, options.ConnectionsPerRouteMax);
        }
    }

    /// <summary>Returns whether a lane's failure is left out of the count that holds the route. That is so for a
    /// moment after an accepted job, because many lanes can fail together while the recipient accepts the others.
    /// <paramref name="isRepeated"/> means that the lane was already failing.</summary>
    public bool TryExcuseLane(bool isRepeated, MonoMs now) =>
        State == Open && IsAccepting(now) && _excuses.TryTake(isRepeated);

    /// <summary>Called when a job has failed or timed out. Enough different failed jobs in a row hold the route.
    /// </summary>
    /// <remarks>Failures do not count during a hold. So the hold ends if the probes come back to a failed job before
    /// enough different ones have failed: a few bad jobs would otherwise keep it up, and never end.</remarks>
    public void OnFailed(JobKey job, int probe, long askedMs, MonoMs now)
    {
        var isRepeated = _failedJobs.Count < options.FailuresToHold && !_failedJobs.Add(job);
        if (IsHeld && probe != _hold)
        {
            return;
        }

        if (IsHeld && isRepeated && _heldUntil <= now)
        {
            LiftHold(now);
        }
        else if (IsHeld || _failedJobs.Count >= options.FailuresToHold)
        {
            Hold(Failing, askedMs, now);
        }
    }

    /// <summary>Called when the recipient has refused a job of a lane, as a quota for one customer does. The lane
    /// counts like one failed job. If that holds the route, untried jobs still probe during the requested delay,
    /// and retries wait only for a part of a long one.</summary>
    public void OnLaneRefused(JobKey lane, int probe, long askedMs, MonoMs now)
    {
        OnFailed(lane, probe, Math.Min(askedMs, options.HoldForLanesMaxMs), now);
        Apply(PaceEnded);
        if (probe == OvertakingProbe)
        {
            Overtaking.OnCostlyProbe(now);
        }
    }

    /// <summary>Called when the recipient accepts nothing at the moment, or cannot be reached.</summary>
    /// <remarks><paramref name="askedMs"/> is the delay that it requested; 0 for none. <paramref name="isRepeated"/>
    /// means that it refused the same job before, and has accepted others since.</remarks>
    public void OnRefused(int probe, long askedMs, bool isRepeated, MonoMs now)
    {
        if (probe == OvertakingProbe)
        {
            Overtaking.SlowDown(now);
        }

        Scouts.Stop();
        _rampCount = askedMs > 0 ? options.ConnectionsAtStart : _rampCount;
        var happened = Refused;
        if (askedMs > 0 && (IsHeld || !isRepeated))
        {
            happened = _acceptedCount == 1 && askedMs <= options.HoldMaxMs ? PaceRequested : DelayRequested;
            _askedUntil = MonoMs.Max(_askedUntil, now + askedMs + options.UntriedProbeMs);
        }

        if (State is Held or Paced && probe != _hold)
        {
            _heldUntil = MonoMs.Max(_heldUntil, now + askedMs);
        }
        else
        {
            Hold(happened, askedMs, now);
        }
    }

    private void Apply(SendEvent happened) => State = Next(State, happened);

    private bool IsOvertakingProbe(int probe, MonoMs now) => probe == OvertakingProbe && now >= _askedUntil;

    /// <summary>Overtaking needs room for two attempts, even right after a hold.</summary>
    private int RoomAt(MonoMs now)
    {
        if (now - _acceptedAt >= options.ProvenForMs)
        {
            _size = Math.Min(_size, options.ConnectionsAtStart);
        }

        return Overtaking.IsOn ? Math.Min(Math.Max(2, _size), options.ConnectionsPerRouteMax) : _size;
    }

    /// <summary>Ends a hold that was caused by jobs, and not by the recipient.</summary>
    private void LiftHold(MonoMs now)
    {
        Apply(JobsAtFault);
        _probing = 0;
        _holdMs = 0;
        _heldUntil = now;
    }

    /// <summary>A paced route tries to send more after <see cref="TriggerOptions.PacedJobs"/> jobs or an idle time.
    /// </summary>
    private void OnProbeAccepted(MonoMs now)
    {
        _probing = 0;
        _holdMs = 0;
        if (now < _heldUntil)
        {
            // The response to an earlier request extended the hold while the probe was open.
            _hold++;
            return;
        }

        var wasIdle = now - _heldUntil >= options.ProvenForMs;
        if (wasIdle || _acceptedCount % options.PacedJobs == 0)
        {
            Apply(PaceEnded);
        }

        if (State == Held)
        {
            _acceptedCount = 1;
        }

        Apply(ProbeAccepted);
        if (State == Paced)
        {
            _heldUntil = now + _paceMs;
            _hold++;
        }
    }

    /// <summary>Begins a new hold, and sets the time of its probe.</summary>
    private void Hold(SendEvent cause, long askedMs, MonoMs now)
    {
        if (State != Paced)
        {
            _paceMs = askedMs;
        }

        Apply(cause);
        _hold++;
        if (State == Suspect)
        {
            _probing = 0;
            _heldUntil = now;
            return;
        }

        _holdMs = Math.Clamp(_holdMs * 2, options.HoldMinMs, options.HoldMaxMs);
        _size = 1;
        _heldUntil = MonoMs.Max(_heldUntil, now + Math.Max(askedMs, _holdMs));
    }
}
