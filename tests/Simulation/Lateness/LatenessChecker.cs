using TimeMachine.Core.Jobs;
using TimeMachine.Core.Node;
using TimeMachine.Simulation.Checkers;
using TimeMachine.Simulation.Checkers.Jobs;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;
using TimeMachine.Simulation.Recipients;

namespace TimeMachine.Simulation.Lateness;

/// <summary>Checks in true time when each acknowledged job reaches its recipient or worker.</summary>
/// <remarks>docs/develop/invariants.md lists its rules, which begin with <c>late-</c>, and their excuses.</remarks>
internal sealed class LatenessChecker(TimedCluster cluster)
{
    /// <summary>The interval of <see cref="Tick"/>.</summary>
    public const long TickUs = 10_000;

    /// <summary>How long a due job may wait in calm, during a drain, and once a fault is no longer new.</summary>
    private const long CalmUsMax = 500_000;

    /// <summary>A job that is due in this time after a fault must arrive as if it were due at the end of it.</summary>
    private const long RecoveryUs = 4_500_000;

    /// <summary>The health and the metrics must show a fault when a job has waited this long.</summary>
    private const long ReportedUsMax = 3_000_000;

    /// <summary>A node without a share of a route's limits waits for its own and the holder's next request.</summary>
    private const long PermitTurnUs = 750_000;

    private const long PlainLeaseUs = 1_100L * (PullTiming.ArrivalMs + Target.PlainLeaseMs);
    private const string RetrySuffix = " (retry)";
    private static readonly Counter ReportJudged = Counter.Judged("late-unreported");

    private static readonly Dictionary<string, Counter> Judged = Enum.GetValues<WebhookKind>()
        .Select(static kind => WebhookKinds.RuleOf(kind, isAfterFault: false))
        .Append(WebhookKinds.RuleOf(WebhookKind.Plain, isAfterFault: true))
        .Distinct()
        .ToDictionary(static rule => rule, Counter.Judged);

    private readonly List<Expected> _waiting = [];
    private readonly HashSet<string> _failed = [];
    private readonly HashSet<string> _arrived = [];
    private int _sendCount;
    private long _recoveredUs;
    private bool _isFaulty;
    private bool _hasFailed;

    public int WaitingCount => _waiting.Count;

    private World World => cluster.World;

    /// <summary>Called when a process ends as planned.</summary>
    public void OnPlannedStop() => _recoveredUs = World.NowUs + RecoveryUs;

    /// <summary>Called when faults begin that will be repaired. No job has to arrive until then.</summary>
    public void OnStorm() => OnFault(recoveredUs: long.MaxValue);

    /// <summary>Called when a single fault begins that will never be repaired.</summary>
    public void OnLastingFault() => OnFault(World.NowUs + RecoveryUs);

    /// <summary>Called when the faults of a storm have ended, and all processes run.</summary>
    public void OnRepaired()
    {
        _isFaulty = false;
        _recoveredUs = World.NowUs + RecoveryUs;
    }

    public void Expect(JobKey key, UnixMs due, Target target)
    {
        World.Count(NodeCounters.Jobs);
        var dueUs = (1_000 * due.Value) - NodeSetup.EpochUs;
        _waiting.Add(new Expected(key, key.ToString(), Math.Max(dueUs, target.OpensUs), target));
    }

    public void OnArrived(string key, int attempt)
    {
        _arrived.Add(key);
        if (attempt > 1 && !_hasFailed)
        {
            World.Violate("attempt-wasted", $"{key} arrives as attempt {attempt}, although nothing has failed");
        }
    }

    public void Tick()
    {
        for (var sends = cluster.Observer.Recipients.Sends; _sendCount < sends.Count; _sendCount++)
        {
            OnSent(sends[_sendCount]);
        }

        _waiting.RemoveAll(job => World.NowUs >= job.DueUs && IsOver(job));
    }

    private void OnFault(long recoveredUs)
    {
        _recoveredUs = recoveredUs;
        _isFaulty = true;
        _hasFailed = true;
    }

    private void OnSent(SendRecord send)
    {
        var key = send.Info.Key;
        if (WebhookKinds.IsBad(send.Info))
        {
            return;
        }

        if (_failed.Contains(key))
        {
            OnArrived(key + RetrySuffix, send.Info.Attempt - 1);
            return;
        }

        OnArrived(key, send.Info.Attempt);
        if (send.Plan.Status == 500 && _waiting.Find(job => job.Name == key) is { } first)
        {
            var dueUs = send.StartUs - NodeSetup.EpochUs + (1_000 * (WebhookKinds.RefusalMs + WebhookKinds.BackoffMs));
            _failed.Add(key);
            _waiting.Add(new Expected(first.Key, key + RetrySuffix, dueUs, first.Target));
        }
    }

    private bool IsOver(Expected job)
    {
        var isAfterFault = job.DueUs < _recoveredUs;
        if (_arrived.Remove(job.Name))
        {
            World.Count(CounterOfArrival(job, isAfterFault));
            return true;
        }

        if (isAfterFault && IsUnknown(job))
        {
            World.Count(Excuses.InheritedClaim);
            return true;
        }

        CheckReported(job);
        job.WaitedUs += World.NowUs < _recoveredUs || job.Target.IsBusy ? 0 : TickUs;
        if (job.WaitedUs <= CalmUsMax + (job.Target.Route.IsLimited ? PermitTurnUs : 0))
        {
            return false;
        }

        if (isAfterFault && MayBeLost(job))
        {
            World.Count(Excuses.NoReceipt);
            job.IsExcused = true;
            job.WaitedUs -= PlainLeaseUs;
            return job.Target.Route.Mode == DeliveryMode.AtMostOnce;
        }

        var rule = WebhookKinds.RuleOf(job.Target.Kind, isAfterFault);
        World.Violate(rule, $"{job.Name} has not arrived {(World.NowUs - job.DueUs) / 1_000} ms after its time");
        return true;
    }

    private Counter CounterOfArrival(Expected job, bool isAfterFault)
    {
        if (!isAfterFault && World.NowUs - job.DueUs > CalmUsMax)
        {
            return job.Target.Route.IsLimited ? Excuses.LimitedTurn : Excuses.BusyWorker;
        }

        return Judged[WebhookKinds.RuleOf(job.Target.Kind, isAfterFault)];
    }

    /// <summary>If a leader fails between a claim and its request, an at-most-once job is never sent.</summary>
    private bool IsUnknown(Expected job) => _hasFailed && job.Target.Kind == WebhookKind.AtMostOnce
        && cluster.Observer.Jobs.Keys.GetValueOrDefault(job.Name)?.Row.Status == JobStatus.Unknown;

    /// <summary>Without a receipt, no node can know whether a job reached its worker when something failed.</summary>
    private bool MayBeLost(Expected job) =>
        _hasFailed && job is { IsExcused: false, Target.ConfirmsArrivals: false }
        && cluster.Observer.Jobs.Leases.WasClaimed(job.Key);

    /// <summary>While a fault lasts, the health or the metrics show each overdue job whose arrival is confirmed.
    /// </summary>
    private void CheckReported(Expected job)
    {
        if (!_isFaulty || !job.Target.ConfirmsArrivals || job.IsReported || World.NowUs - job.DueUs < ReportedUsMax)
        {
            return;
        }

        job.IsReported = true;
        World.Count(ReportJudged);
        if (cluster.IsGreen() && cluster.Running.TrueForAll(static node => node.Report().LatenessMs < 1_000))
        {
            World.Violate("late-unreported", $"{job.Name} is overdue, but neither health nor metrics show it");
        }
    }

    private sealed class Expected(JobKey key, string name, long dueUs, Target target)
    {
        public JobKey Key { get; } = key;

        public string Name => name;

        public long DueUs => dueUs;

        public Target Target => target;

        /// <summary>How long the job has been due while its target had room, outside of recoveries.</summary>
        public long WaitedUs { get; set; }

        public bool IsExcused { get; set; }

        public bool IsReported { get; set; }
    }
}
