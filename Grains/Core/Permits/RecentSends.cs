namespace TimeMachine.Core.Permits;

/// <summary>A node's sends to one route in the last second: the times of the newest, and the number of all.</summary>
internal sealed class RecentSends
{
    private const int PeriodMs = PermitTiming.RestMs / 8;
    private readonly MonoMs?[] _times = new MonoMs?[PermitDemand.SendsMax];

    /// <summary>The sends in each of the last periods. The current one is incomplete, so there is one more.</summary>
    private readonly int[] _counts = new int[(PermitTiming.RestMs / PeriodMs) + 1];

    private int _next;
    private long _period;

    public void Add(MonoMs now)
    {
        _times[_next] = now;
        _next = (_next + 1) % _times.Length;
        Roll(now);
        _counts[0]++;
    }

    /// <summary>Returns the value of <see cref="PermitDemand.SendAgesMs"/>.</summary>
    public int[] AgesMs(MonoMs now)
    {
        var count = 0;
        while (count < _times.Length && now - SendAt(count) < PermitTiming.RestMs)
        {
            count++;
        }

        var ages = count == 0 ? [] : new int[count];
        for (var i = 0; i < count; i++)
        {
            ages[i] = (int)(now - SendAt(i)!.Value);
        }

        return ages;
    }

    /// <summary>Returns an upper bound of the sends in the last <see cref="PermitTiming.RestMs"/>.</summary>
    public int CountAtMost(MonoMs now)
    {
        Roll(now);
        var sum = 0;
        foreach (var count in _counts)
        {
            sum += count;
        }

        return sum;
    }

    /// <summary>Whether one more send keeps the last second within the share, even if the share has changed.</summary>
    public bool HasRoomFor(int share, MonoMs now) =>
        share > _times.Length || SendAt(share - 1) is not { } at || now - at >= WritePacer.WindowMs;

    /// <summary>Returns the time of a recent send: 0 is the last send, 1 the one before it.</summary>
    private MonoMs? SendAt(int before) => _times[(_next + _times.Length - 1 - before) % _times.Length];

    private void Roll(MonoMs now)
    {
        var period = now.Value / PeriodMs;
        if (period <= _period)
        {
            return;
        }

        var passed = (int)Math.Min(period - _period, _counts.Length);
        Array.Copy(_counts, 0, _counts, passed, _counts.Length - passed);
        Array.Clear(_counts, 0, passed);
        _period = period;
    }
}
