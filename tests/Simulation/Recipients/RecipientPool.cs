using TimeMachine.Simulation.Checkers;

namespace TimeMachine.Simulation.Recipients;

/// <summary>All recipients: what they do with a request is drawn from the seed by their route's script.</summary>
/// <remarks>The simulated node calls <see cref="BeginRequest"/> at the socket write, waits for
/// <c>min(plan.AfterMs, timeout)</c>, and calls <see cref="See"/> with what it saw, and <see cref="EndRequest"/>
/// when the response is over.</remarks>
public sealed class RecipientPool
{
    private readonly Dictionary<string, RecipientScript> _scripts = [];
    private readonly List<SendRecord> _sends = [];
    private readonly HashSet<SendRecord> _open = [];
    private readonly Dictionary<string, long> _acceptedUs = [];
    private readonly ISendObserver _observer;
    private readonly ViolationLog _clock;
    private readonly ReachCounters _reach;
    private SplitMix64 _draws;
    private bool _isCalm;

    /// <summary>Makes the recipients of one run.</summary>
    /// <param name="seed">The seed of their behaviour.</param>
    /// <param name="observer">Who checks each request.</param>
    /// <param name="clock">The source of true time.</param>
    /// <param name="reach">Counts of the interesting states.</param>
    public RecipientPool(ulong seed, ISendObserver observer, ViolationLog clock, ReachCounters reach)
    {
        _draws = new SplitMix64(seed);
        _observer = observer;
        _clock = clock;
        _reach = reach;
    }

    /// <summary>All requests so far, in the order of their socket writes.</summary>
    public IReadOnlyList<SendRecord> Sends => _sends;

    /// <summary>Responds to all requests and checks them, in place of the scripts and the observer; null for none.
    /// </summary>
    public Func<SendInfo, RecipientPlan>? Application { get; set; }

    private ISendObserver? Observer => Application is null ? _observer : null;

    /// <summary>Gives a route's recipient its script; without one it is good.</summary>
    public void SetScript(string route, in RecipientScript script) => _scripts[route] = script;

    /// <summary>Refuses chosen jobs, even in calm. The other jobs get null, and follow their script.</summary>
    public Func<SendInfo, RecipientPlan?>? Refuse { get; set; }

    /// <summary>From now on each recipient answers 200 soon: faults have stopped.</summary>
    public void Calm() => _isCalm = true;

    /// <summary>A sender connects.</summary>
    /// <returns>How long it takes, in milliseconds, and whether the connection is refused then.</returns>
    public (long AfterMs, bool IsRefused) Connect(string route)
    {
        var script = ScriptOf(route);
        var isRefused = _draws.Chance(script.Refuse, 1_000) || (IsAway(script) && script.FlapMs % 2 == 0);
        return (isRefused ? 1 : _draws.Between(0, script.ConnectMsMax), isRefused);
    }

    /// <summary>Whether the sender's connection turns out to be closed right before the write.</summary>
    public bool HasClosed() => !_isCalm && _draws.Chance(1, 100);

    /// <summary>A sender writes a request to its socket.</summary>
    public SendRecord BeginRequest(SendInfo info)
    {
        var record = new SendRecord(info, _clock.NowUs, Application?.Invoke(info) ?? Draw(info));
        _sends.Add(record);
        _open.Add(record);
        Observer?.SendBegan(record);
        return record;
    }

    /// <summary>The sender saw what became of a request. Its response may go on.</summary>
    /// <param name="record">The request.</param>
    /// <param name="saw">What it saw.</param>
    /// <param name="status">The HTTP status, or 0.</param>
    public void See(SendRecord record, SenderSaw saw, int status = 0)
    {
        if (_open.Contains(record))
        {
            (record.Saw, record.SawStatus) = (saw, status);
            Observer?.SendAnswered(record);
        }
    }

    /// <summary>A request is over for its sender.</summary>
    public void EndRequest(SendRecord record)
    {
        if (_open.Remove(record))
        {
            record.EndUs = _clock.NowUs;
            Observer?.SendEnded(record);
        }
    }

    /// <summary>A node's process ended, and with it its sockets.</summary>
    public void NodeCrashed(NodeId node)
    {
        foreach (var record in _open.Where(record => record.Info.Node == node).ToList())
        {
            record.Saw = record.Saw == SenderSaw.Nothing ? SenderSaw.Crash : record.Saw;
            EndRequest(record);
        }
    }

    private RecipientPlan Draw(SendInfo info)
    {
        if (Refuse?.Invoke(info) is { } refusal)
        {
            return refusal;
        }

        var script = ScriptOf(info.Route);
        var at = (int)_draws.Below(1_000);
        var afterMs = _draws.Between(1, Math.Max(1, script.AnswerMsMax));
        if (IsAway(script))
        {
            return Answer(503, afterMs);
        }

        if (script.PaceMs > 0 && !IsItsTurn(info.Route, script))
        {
            return Answer(429, 1) with { RetryAfterSeconds = (int)_draws.Between(1, 10) };
        }

        if ((at -= script.Fail) < 0)
        {
            return Answer(500, afterMs);
        }

        if ((at -= script.Gone) < 0)
        {
            return Answer(410, afterMs);
        }

        if ((at -= script.Throttle) < 0)
        {
            return Answer(429, afterMs) with { RetryAfterSeconds = (int)_draws.Between(1, 3) };
        }

        return DrawSilent(info, script, at, afterMs);
    }

    private RecipientPlan DrawSilent(SendInfo info, in RecipientScript script, int at, long afterMs)
    {
        if ((at -= script.Hang) < 0)
        {
            return new RecipientPlan { AfterMs = long.MaxValue, Saw = SenderSaw.Nothing, IsRead = true };
        }

        if ((at -= script.Late) < 0)
        {
            _reach.Hit(Reach.AnsweredLate);
            return Answer(200, info.TimeoutMs + afterMs);
        }

        if ((at -= script.DropBefore) < 0)
        {
            return new RecipientPlan { AfterMs = afterMs, Saw = SenderSaw.Broken };
        }

        if ((at -= script.DropAfter) < 0)
        {
            _reach.Hit(Reach.DroppedAfterReading);
            return new RecipientPlan { AfterMs = afterMs, Saw = SenderSaw.Broken, IsRead = true };
        }

        return Answer(200, afterMs) with { OpenMs = _draws.Between(0, script.OpenMsMax) };
    }

    private RecipientScript ScriptOf(string route) =>
        _isCalm ? RecipientScript.Good : _scripts.GetValueOrDefault(route, RecipientScript.Good);

    private bool IsAway(in RecipientScript script) =>
        script.FlapMs > 0 && _clock.NowUs / 1_000 / script.FlapMs % 2 == 1;

    private bool IsItsTurn(string route, in RecipientScript script)
    {
        var isFree = _clock.NowUs - _acceptedUs.GetValueOrDefault(route) >= script.PaceMs * 1_000L;
        _acceptedUs[route] = isFree ? _clock.NowUs : _acceptedUs.GetValueOrDefault(route);
        return isFree;
    }

    private static RecipientPlan Answer(int status, long afterMs) => new()
    {
        AfterMs = afterMs,
        Saw = SenderSaw.Status,
        Status = status,
        IsRead = true,
    };
}
