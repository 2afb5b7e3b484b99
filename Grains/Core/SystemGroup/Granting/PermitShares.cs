namespace TimeMachine.Core.SystemGroup;

#pragma warning disable CA1517 // The analyzer misses the writes to the fields of a span's elements.

/// <summary>Divides a limit by max-min fairness, in whole units: small demands are met in full, and larger ones get
/// equal shares. Units that no holder wants stay with their current holder, or remain free.</summary>
internal static class PermitShares
{
    /// <summary>Sets each target. The order of <paramref name="wishes"/> must be the same in every call.</summary>
    public static void DivideSlots(int limit, Span<ShareWish> wishes)
    {
        var left = limit - GiveWanted(limit, wishes);
        KeepHeld(left, wishes, onlyBusy: false);
    }

    /// <inheritdoc cref="DivideSlots"/>
    /// <remarks>If any spare unit must move, all are released. A part of each release cools down, so a holder that gave
    /// up only what another one wants would make it wait for a second.</remarks>
    public static void DivideRate(int limit, int resting, Span<ShareWish> wishes)
    {
        var left = limit - GiveWanted(limit, wishes);
        left -= KeepHeld(left, wishes, onlyBusy: true);
        if (CountSpare(wishes) <= left - resting)
        {
            KeepHeld(left, wishes, onlyBusy: false);
        }
    }

    private static int GiveWanted(int limit, Span<ShareWish> wishes)
    {
        var given = GiveEqually(limit, wishes);
        return given + GiveRemainder(limit - given, wishes, isByRank: CountUnmet(wishes) > limit);
    }

    /// <summary>Raises all targets evenly until all demands are met, or less than one unit each is left.</summary>
    private static int GiveEqually(int limit, Span<ShareWish> wishes)
    {
        var level = 0;
        var given = 0;
        while (true)
        {
            var unmet = 0;
            var step = int.MaxValue;
            foreach (var wish in wishes)
            {
                if (wish.Wanted > level)
                {
                    unmet++;
                    step = Math.Min(step, wish.Wanted - level);
                }
            }

            step = unmet == 0 ? 0 : Math.Min(step, (limit - given) / unmet);
            if (step == 0)
            {
                break;
            }

            level += step;
            given += step * unmet;
        }

        foreach (ref var wish in wishes)
        {
            wish.Target = Math.Min(wish.Wanted, level);
        }

        return given;
    }

    /// <summary>Gives the remainder to the holders that hold most, so that few units move. If the limit is less than
    /// the number of holders that want a unit, gives one unit each in order of rank.</summary>
    private static int GiveRemainder(int left, Span<ShareWish> wishes, bool isByRank)
    {
        for (var given = 0; given < left; given++)
        {
            var best = -1;
            for (var i = 0; i < wishes.Length; i++)
            {
                var isUnmet = wishes[i].Target < (isByRank ? Math.Min(1, wishes[i].Wanted) : wishes[i].Wanted);
                var isBetter = best < 0 || (isByRank
                    ? wishes[i].Rank < wishes[best].Rank
                    : wishes[i].Held - wishes[i].Target > wishes[best].Held - wishes[best].Target);
                if (isUnmet && isBetter)
                {
                    best = i;
                }
            }

            if (best < 0)
            {
                return given;
            }

            wishes[best].Target++;
        }

        return left;
    }

    /// <summary>Lets holders keep units beyond their demand, most recent user first. A unit moves only when another
    /// holder needs it.</summary>
    private static int KeepHeld(int left, Span<ShareWish> wishes, bool onlyBusy)
    {
        var kept = 0;
        while (kept < left)
        {
            var best = -1;
            for (var i = 0; i < wishes.Length; i++)
            {
                var isMore = wishes[i].Keeps(onlyBusy) > wishes[i].Target;
                if (isMore && (best < 0 || wishes[i].UsedAt > wishes[best].UsedAt))
                {
                    best = i;
                }
            }

            if (best < 0)
            {
                return kept;
            }

            var more = Math.Min(left - kept, wishes[best].Keeps(onlyBusy) - wishes[best].Target);
            wishes[best].Target += more;
            kept += more;
        }

        return kept;
    }

    private static long CountSpare(ReadOnlySpan<ShareWish> wishes)
    {
        var spare = 0L;
        foreach (var wish in wishes)
        {
            spare += Math.Max(0, wish.Held - wish.Target);
        }

        return spare;
    }

    private static int CountUnmet(ReadOnlySpan<ShareWish> wishes)
    {
        var unmet = 0;
        foreach (var wish in wishes)
        {
            if (wish.Wanted > 0)
            {
                unmet++;
            }
        }

        return unmet;
    }
}
