namespace TimeMachine.Core.Node;

/// <summary>Decides from repeated observations whether a fault is lasting or only a brief disturbance.</summary>
/// <param name="lastingMs">The fault is lasting once it has been seen over this time.</param>
/// <param name="gapMs">It may be absent for this time in between.</param>
/// <param name="lingerMs">A lasting fault counts for this time after it was last seen, so that a fault that comes and
/// goes does not move leaders each time.</param>
internal sealed class Symptom(int lastingMs, int gapMs, int lingerMs)
{
    private MonoMs? _firstSeen;
    private MonoMs _lastSeen;

    public bool IsSuspected => _firstSeen is not null;

    public bool IsLasting => _firstSeen is { } first && _lastSeen - first >= lastingMs;

    public void Observe(bool isPresent, MonoMs now)
    {
        if (isPresent)
        {
            _firstSeen ??= now;
            _lastSeen = now;
        }
        else if (now - _lastSeen >= (IsLasting ? lingerMs : gapMs))
        {
            _firstSeen = null;
        }
    }
}
