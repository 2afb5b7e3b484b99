using TimeMachine.Core.Jobs;

namespace TimeMachine.Core.Triggering;

/// <summary>
/// How many attempts of one route a node may have open. The number grows while the recipient accepts jobs. When the
/// recipient accepts nothing, the route is held: nothing is sent, then one probe at a time, until one is accepted.
/// </summary>
/// <param name="options">The limits.</param>
internal sealed class SendWindow(TriggerOptions options)
{
    private const int FastestPeriodMs = 10_000;
    private const int QuickProbesMax = 100;
    private readonly HashSet<JobKey> _failedJobs = [];
    private int _size = Math.Min(options.ConnectionsAtStart, options.ConnectionsPerRouteMax);
    private long _holdMs;
    private MonoMs _heldUntil;
    private MonoMs _acceptedAt;

    /// <summary>Counts the holds: a probe of an earlier one says nothing about the end of this one.</summary>
    private int _hold;

    /// <summary>The hold whose probe is open; 0 if none is.</summary>
    private int _probing;

    /// <summary>How long the recipient asks to wait after each single job that it accepts, in ms; 0 if it does not.
    /// </summary>
    private long _paceMs;
    private int _acceptedCount;

    /// <summary>Jobs that the recipient refused since it accepted one.</summary>
    private int _refusedProbes;

    /// <summary>Set after one refusal: a single job may be the cause, so the next one is tried at once.</summary>
    private bool _isDoubt;

    /// <summary>The fastest accepted requests of the present period and of the one before, in ms.</summary>
    private (int Now, int Before) _fastestMs = (int.MaxValue, int.MaxValue);
    private MonoMs _periodSince;

    /// <summary>Whether the last accepted request was slow because the recipient had too many at once.</summary>
    private bool _isCrowded;

    /// <summary>When the newest accepted request was sent; the epoch if none was accepted.</summary>
    public UnixMs AcceptedSentAt { get; private set; }

    /// <summary>Whether only probes are sent.</summary>
    public bool IsHeld { get; private set; }

    /// <summary>How many attempts may be open while the route is not held.</summary>
    public int Size => _size;

    /// <summary>How long until the next probe may be sent, in ms.</summary>
    public long HeldForMs(MonoMs now) => IsHeld ? Math.Max(0, _heldUntil - now) : 0;

    /// <summary>Whether one more attempt may be made.</summary>
    /// <param name="openCount">The open attempts of the route on this node.</param>
    /// <param name="now">The present.</param>
    public bool HasRoom(int openCount, MonoMs now)
    {
        if (IsHeld)
        {
            return _probing == 0 && now >= _heldUntil;
        }

        if (now - _acceptedAt >= options.ProvenForMs)
        {
            _size = Math.Min(_size, options.ConnectionsAtStart);
        }

        return openCount < _size;
    }

    /// <summary>An attempt is made.</summary>
    /// <returns>The number of the hold that it probes, 0 for none: report <see cref="EndProbe"/> when it is over,
    /// whatever came of it.</returns>
    public int Begin()
    {
        _probing = IsHeld ? _hold : 0;
        return _probing;
    }

    /// <summary>A probe is over.</summary>
    public void EndProbe(int probe) => _probing = probe == _probing ? 0 : _probing;

    /// <summary>Whether an attempt that has a connection may still be written. A probe may not if an answer to an
    /// earlier request has asked for more time since.</summary>
    public bool MayWrite(int probe, MonoMs now) => !IsHeld || _isDoubt || (probe == _hold && now >= _heldUntil);

    /// <summary>Notes when an accepted request was sent.</summary>
    public void NoteAccepted(UnixMs sentAt) => AcceptedSentAt = sentAt > AcceptedSentAt ? sentAt : AcceptedSentAt;

    /// <summary>Records the duration of an accepted request. If it is more than a quarter of the time limit,
    /// and more than twice the fastest recent one, the recipient is overloaded: the window shrinks by one.</summary>
    public void NoteDuration(int durationMs, int timeoutMs, MonoMs now)
    {
        if (now - _periodSince >= FastestPeriodMs)
        {
            (_fastestMs, _periodSince) = ((int.MaxValue, _fastestMs.Now), now);
        }

        _fastestMs.Now = Math.Min(_fastestMs.Now, durationMs);
        var fastestMs = Math.Min(_fastestMs.Now, _fastestMs.Before);
        _isCrowded = durationMs > timeoutMs / 4 && durationMs / 2 > fastestMs;
        _size = _isCrowded ? Math.Max(1, _size - 1) : _size;
    }

    /// <summary>The recipient accepted a job.</summary>
    /// <param name="probe">The hold that it probed: what was sent before a hold says nothing about its end.</param>
    /// <param name="openCount">The open attempts, including this one and those that are about to begin.</param>
    /// <param name="now">The present.</param>
    public void OnAccepted(int probe, int openCount, MonoMs now)
    {
        _failedJobs.Clear();
        _refusedProbes = 0;
        _acceptedAt = now;
        _acceptedCount++;
        if (IsHeld)
        {
            if (_isDoubt || probe == _hold)
            {
                EndHold(now);
            }
            else
            {
                _paceMs = 0;
            }
        }
        else if (openCount >= _size && !_isCrowded)
        {
            _size = Math.Min(_size + 1, options.ConnectionsPerRouteMax);
        }
    }

    /// <summary>One job was refused, or timed out. Enough different ones in a row hold the route.</summary>
    /// <param name="job">The job.</param>
    /// <param name="probe">The hold that it probed; 0 for none.</param>
    /// <param name="hasResponse">Whether the recipient responded: the jobs may be at fault then. The next probes
    /// follow soon, so that many bad jobs in a row do not keep the good ones behind them waiting for long.</param>
    /// <param name="now">The present.</param>
    public void OnFailed(JobKey job, int probe, bool hasResponse, MonoMs now)
    {
        var isQuick = hasResponse && ++_refusedProbes <= QuickProbesMax;
        var mostMs = isQuick ? options.HoldRespondingMs : options.HoldMaxMs;
        if (IsHeld)
        {
            if (probe == _hold)
            {
                Hold(askedMs: 0, mostMs, now);
            }

            return;
        }

        _failedJobs.Add(job);
        if (_failedJobs.Count >= options.FailuresToHold)
        {
            Hold(askedMs: 0, mostMs, now);
        }
    }

    /// <summary>The recipient accepts nothing at the moment, or cannot be reached.</summary>
    /// <param name="probe">The hold that the attempt probed; 0 for none.</param>
    /// <param name="askedMs">How long the recipient asked to wait, in ms; 0 if it did not.</param>
    /// <param name="isRepeated">Whether the same job was refused before, and others were accepted since.</param>
    /// <param name="now">The present.</param>
    public void OnHeld(int probe, long askedMs, bool isRepeated, MonoMs now)
    {
        if (!IsHeld && (isRepeated || askedMs == 0))
        {
            (IsHeld, _isDoubt, _probing, _heldUntil) = (true, true, 0, now);
            _hold++;
        }
        else if (IsHeld && !_isDoubt && probe != _hold)
        {
            _heldUntil = Later(_heldUntil, now + askedMs);
        }
        else
        {
            Hold(askedMs, options.HoldMaxMs, now);
        }
    }

    /// <summary>
    /// A recipient that accepted one job alone after each of its holds gets the next one after the same time. Now and
    /// then more are tried.
    /// </summary>
    private void EndHold(MonoMs now)
    {
        (_probing, _holdMs) = (0, 0);
        if (now < _heldUntil)
        {
            // An answer to an earlier request asked for more time while the probe was under way.
            _hold++;
            return;
        }

        if (!_isDoubt && _paceMs > 0 && _acceptedCount % options.PacedJobs != 0)
        {
            _heldUntil = now + _paceMs;
            _hold++;
            return;
        }

        _acceptedCount = _isDoubt ? _acceptedCount : 1;
        (IsHeld, _isDoubt) = (false, false);
    }

    private void Hold(long askedMs, int mostMs, MonoMs now)
    {
        if (!IsHeld || _isDoubt)
        {
            _paceMs = _acceptedCount == 1 && askedMs <= options.HoldMaxMs ? askedMs : 0;
        }

        _holdMs = Math.Clamp(_holdMs * 2, options.HoldMinMs, mostMs);
        (IsHeld, _isDoubt, _size) = (true, false, 1);
        _hold++;
        _heldUntil = Later(_heldUntil, now + Math.Max(askedMs, _holdMs));
        _failedJobs.Clear();
    }

    private static MonoMs Later(MonoMs left, MonoMs right) => left >= right ? left : right;
}
