namespace TimeMachine.Core.Triggering;

/// <summary>Limits how many failures of lanes are left out of the count that holds their route.</summary>
/// <remarks>A recipient with a rate limit accepts some jobs all the time, and refuses the same lanes again and again.
/// So an accepted job renews the whole allowance only for first failures.</remarks>
internal sealed class LaneExcuses(TriggerOptions options)
{
    /// <summary>The excused failures since the last accepted job.</summary>
    private int _count;

    /// <summary>The excused failures of lanes that had failed before. Each accepted job makes up for one.</summary>
    private int _repeatedCount;

    /// <summary>Excuses a failure if the allowance has room. <paramref name="isRepeated"/> means that the lane was
    /// already failing.</summary>
    public bool TryTake(bool isRepeated)
    {
        if (_count >= options.ExcusedLanesMax || (isRepeated && _repeatedCount >= options.ExcusedLanesMax))
        {
            return false;
        }

        _count++;
        _repeatedCount += isRepeated ? 1 : 0;
        return true;
    }

    public void OnAccepted()
    {
        _count = 0;
        _repeatedCount = Math.Max(0, _repeatedCount - 1);
    }
}
