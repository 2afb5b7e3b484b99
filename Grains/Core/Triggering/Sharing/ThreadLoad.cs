namespace TimeMachine.Core.Triggering;

/// <summary>Tells whether the node's thread is short of CPU, judged by its turns of the last period.</summary>
internal sealed class ThreadLoad
{
    private const int PeriodMs = 200;

    /// <summary>The thread also works between its turns, so this share of the time is most of what it has.</summary>
    private const int BusyPercent = 40;

    private MonoMs _periodStart;
    private long _turnsMs;
    private int _mostCalls;

    public bool IsBusy { get; private set; }

    /// <summary>The most calls of clients that were open at once.</summary>
    public int CallCount { get; private set; }

    public void OnTurn(MonoMs begun, MonoMs ended, int callCount)
    {
        _turnsMs += ended - begun;
        _mostCalls = Math.Max(_mostCalls, callCount);
        if (ended - _periodStart < PeriodMs)
        {
            return;
        }

        IsBusy = 100 * _turnsMs >= BusyPercent * (ended - _periodStart);
        CallCount = _mostCalls;
        _periodStart = ended;
        _turnsMs = 0;
        _mostCalls = 0;
    }
}
