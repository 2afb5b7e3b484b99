namespace TimeMachine.Core.Log;

/// <summary>Tracks which slots exist, are free, or hold a segment. The lowest free slot is used first, and a
/// stale one last.</summary>
internal sealed class SlotTable
{
    private readonly List<SlotState> _states = [];

    /// <summary>The slots that a renewal has not wiped yet.</summary>
    private readonly HashSet<int> _stale = [];

    private enum SlotState : byte
    {
        Absent,
        Preparing,
        Free,
        InUse,
        Wiping,
    }

    public int FreeCount { get; private set; }

    /// <summary>Includes the slot that is being allocated.</summary>
    public int AllocatedCount { get; private set; }

    /// <summary>The slot that is being allocated; -1 for none.</summary>
    public int Preparing { get; private set; } = -1;

    public bool HasStale => _stale.Count > 0;

    public bool IsStale(int slot) => _stale.Contains(slot);

    public void MarkAllStale()
    {
        for (var slot = 0; slot < _states.Count; slot++)
        {
            if (_states[slot] is SlotState.Free or SlotState.InUse)
            {
                _stale.Add(slot);
            }
        }
    }

    public void ForgetStale() => _stale.Clear();

    /// <summary>Takes a stale slot out of the free ones until <see cref="EndWipe"/>.</summary>
    public bool TryBeginWipe(out int slot)
    {
        slot = FindFree(isStale: true);
        if (slot >= 0)
        {
            Set(slot, SlotState.Wiping);
        }

        return slot >= 0;
    }

    public void EndWipe(int slot, bool succeeded)
    {
        Invariant.Require(_states[slot] == SlotState.Wiping);
        Set(slot, SlotState.Free);
        if (succeeded)
        {
            _stale.Remove(slot);
        }
    }

    /// <summary>Picks the lowest absent slot and marks it as being allocated.</summary>
    public int BeginPrepare()
    {
        Invariant.Require(Preparing < 0);
        var slot = _states.IndexOf(SlotState.Absent);
        Preparing = slot >= 0 ? slot : _states.Count;
        Set(Preparing, SlotState.Preparing);
        return Preparing;
    }

    public void EndPrepare(int slot, bool succeeded)
    {
        Invariant.Require(slot == Preparing);
        Preparing = -1;
        Set(slot, succeeded ? SlotState.Free : SlotState.Absent);
    }

    public int TakeFree()
    {
        var clean = FindFree(isStale: false);
        var slot = clean >= 0 ? clean : FindFree(isStale: true);
        Invariant.Require(slot >= 0);
        Set(slot, SlotState.InUse);
        return slot;
    }

    public void AddFound(int slot, bool isInUse) => Set(slot, isInUse ? SlotState.InUse : SlotState.Free);

    /// <summary>Frees a slot. If its file does not have the full size, it must be allocated again.</summary>
    public void Release(int slot, bool isWhole)
    {
        Invariant.Require(_states[slot] == SlotState.InUse);
        Set(slot, isWhole ? SlotState.Free : SlotState.Absent);
    }

    private int FindFree(bool isStale)
    {
        for (var slot = 0; slot < _states.Count; slot++)
        {
            if (_states[slot] == SlotState.Free && IsStale(slot) == isStale)
            {
                return slot;
            }
        }

        return -1;
    }

    private void Set(int slot, SlotState state)
    {
        if (state == SlotState.Absent)
        {
            _stale.Remove(slot);
        }

        while (_states.Count <= slot)
        {
            _states.Add(SlotState.Absent);
        }

        FreeCount += Weight(state == SlotState.Free) - Weight(_states[slot] == SlotState.Free);
        AllocatedCount += Weight(state != SlotState.Absent) - Weight(_states[slot] != SlotState.Absent);
        _states[slot] = state;
    }

    private static int Weight(bool counts) => counts ? 1 : 0;
}
