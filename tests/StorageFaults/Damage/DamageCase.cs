using TimeMachine.Core.Node.Salvage;

namespace TimeMachine.StorageFaults.Damage;

/// <summary>One seed: a node works, one fault damages its directories, its operator follows the manual, and the
/// <see cref="Judge"/> checks what is left.</summary>
internal sealed class DamageCase(ulong seed, History history) : IDisposable
{
    private const long ScrubStepMs = 30_000;

    private readonly Dice _dice = new(seed);
    private readonly List<string> _steps = [];
    private Recipient _recipient = null!;
    private TrialNode? _node;
    private Backup _backup = history.Backup;
    private Backup? _filled;
    private IReadOnlyList<SalvageResult>? _repaired;

    public Findings Findings { get; } = new();

    public Fault? Fault { get; private set; }

    public bool IsRunning { get; private set; }

    public bool WasRepaired => _repaired is not null;

    public bool WasFilled => _filled is not null;

    public Cost Cost { get; private set; }

    /// <summary>What has happened, for the report of a failure.</summary>
    public IReadOnlyList<string> Steps => _steps;

    /// <summary>The disk as the repair found it; null if there was no repair.</summary>
    public TrialDisk? DamagedDisk { get; private set; }

    private TrialMachine Machine => history.Machine;

    private TrialNode Node => _node!;

    private Workload Workload => new(Node, history.Ledger, _recipient, _dice);

    public void Run()
    {
        try
        {
            var reach = Damage();
            var unfinished = history.Ledger.Jobs.Count(static job => job.Fate == Fate.Pending);
            Remedy(reach);
            var judge = new Judge(Node, history.Ledger, _recipient, Findings)
            {
                Reach = reach,
                Repaired = _repaired ?? [],
                Filled = _filled,
            };
            var (lost, inDoubt) = judge.Run();
            Cost = new Cost(unfinished, lost, inDoubt);
            CheckLastingHealth();
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            Findings.Add("crash", error.ToString());
        }
    }

    public void Dispose() => Stop();

    private static string Describe(SalvageResult group) =>
        $"the repair of group {group.Group}: {group.KeptCount} kept, {group.DoubtCount} in doubt, "
        + $"{group.LostCount} lost, at most {group.UnnamedLostCountMax?.ToString(provider: null) ?? "any"} more, "
        + $"{group.Paused.Count} paused, {group.LostRoutes.Count} routes lost";

    private Reach Damage()
    {
        Start();
        _backup = _dice.Percent(50) ? Backup.Take(Node, history.Ledger) : _backup;
        Workload.Work(_dice.Below(200));
        if (_dice.Percent(50))
        {
            Workload.Rest(_dice.Between(20_000, 240_000));
            Workload.Work(_dice.Below(200));
        }

        Workload.LeaveAttemptsOpen();
        IsRunning = _dice.Percent(40);
        if (!IsRunning && _dice.Percent(25))
        {
            Node.PrepareStop();
            _steps.Add("the node stops as planned");
        }

        var checkpoints = TrialMachine.Groups
            .ToDictionary(static group => group, group => Node.Loop.CheckpointOf(group).Value);
        if (!IsRunning)
        {
            Stop();
        }

        var log = new LogMap(Machine.Disk);
        var needed = log.Records.FindAll(record => record.IsEntry && record.Index > checkpoints[record.Group]);
        Fault = new FaultDraw(Machine.Disk, log, needed, _dice).Draw();
        var reach = Reach.Of(Fault, Machine, log, checkpoints, IsRunning);
        Fault.Apply(Machine.Disk);
        _steps.Add($"{Fault.Describe(Machine.Disk)}, while the node {(IsRunning ? "runs" : "is stopped")}");
        _steps.Add($"it could affect {reach}");
        return reach;
    }

    /// <summary>The operator repairs the node once, if it refuses to start or reports damage.</summary>
    private void Remedy(Reach reach)
    {
        var isReported = IsRunning && GoOnRunning();
        if (isReported && _dice.Percent(30))
        {
            isReported = IsStillReportedAfterRestart();
        }
        else if (!isReported)
        {
            isReported = !TryRestart() || IsReportedByScrub();
        }

        if (!isReported)
        {
            return;
        }

        if (reach.IsRoutine)
        {
            Findings.Add("needless-outage", "the node needs a repair for bytes that it does not need");
        }

        Stop();
        DamagedDisk = Machine.Disk.Clone();
        _repaired = Machine.Repair().Groups;
        _steps.AddRange(_repaired.Select(Describe));
        AllowForLostAttempts(reach);
        Start();
        var person = new Operator(Node, history.Ledger, _recipient, Findings);
        person.Follow(_repaired, reach);
        if (_dice.Percent(40))
        {
            _steps.Add($"the operator fills the losses from the backup of {_backup.BegunAt}");
            _filled = _backup;
            person.Fill(_backup);
        }
    }

    /// <returns>Whether the node has reported the damage, or has ended because it cannot write its log.</returns>
    private bool GoOnRunning()
    {
        try
        {
            Workload.Work(_dice.Below(100));
            return _dice.Percent(60) ? IsReportedByScrub() : Node.Damaged.Count > 0;
        }
        catch (LogFailedException error)
        {
            _steps.Add($"the node ends: {error.Message}");
            return false;
        }
    }

    private bool IsStillReportedAfterRestart()
    {
        var known = Node.Damaged;
        if (!TryRestart())
        {
            return true;
        }

        var forgotten = known.Except(Node.Damaged).ToList();
        var isReported = IsReportedByScrub();
        foreach (var group in forgotten.Intersect(Node.Damaged))
        {
            Findings.Add("damage-forgotten", $"after a restart, group {group} was shown as healthy");
        }

        return isReported;
    }

    /// <summary>Waits until the node reports damage, or a whole scrub has found none.</summary>
    private bool IsReportedByScrub()
    {
        var begun = Node.Wall;
        var scrubCount = Node.Loop.Passes.ScrubCount;
        while (Node.Damaged.Count == 0 && !Node.HasSkipped && Node.Loop.Passes.ScrubCount < scrubCount + 2)
        {
            if (Node.Wall - begun > 12 * TrialMachine.ScrubMs)
            {
                throw new TimeoutException("The scrub does not end.");
            }

            Workload.Rest(Math.Clamp(Node.Loop.Passes.NextDeadline - Node.Now, 0, ScrubStepMs));
        }

        return Node.Damaged.Count > 0 || Node.HasSkipped;
    }

    /// <summary>
    /// Two outcomes are accepted in a vnode that may have lost an attempt. An upsert that was too late at first may now
    /// succeed, so the job arrives with the content that its owner has last asked for. And an at-most-once job that was
    /// due before the repair may become unknown, as after any recovery.
    /// </summary>
    private void AllowForLostAttempts(Reach reach)
    {
        var affected = history.Ledger.Jobs.Where(job => job.Fate == Fate.Pending && reach.Gaps.ContainsKey(job.Group));
        foreach (var job in affected.ToList())
        {
            if (job.HasLateWrite || (job.Kind == JobKind.AtMostOnce && job.NotBefore <= Machine.Now))
            {
                history.Ledger.Put(job with { Fate = Fate.Uncertain });
            }
        }
    }

    private void CheckLastingHealth()
    {
        Start();
        if (Node.Damaged.Count > 0 || (WasRepaired && IsReportedByScrub()))
        {
            Findings.Add("still-damaged", "the node reports damage after the remedy");
        }

        Stop();
    }

    private bool TryRestart()
    {
        Stop();
        try
        {
            Open();
        }
        catch (Exception error) when (error is InvalidDataException or IOException)
        {
            _steps.Add($"the node refuses to start: {error.Message}");
            return false;
        }

        Node.Begin();
        return true;
    }

    private void Start()
    {
        Stop();
        Open();
        Node.Begin();
    }

    private void Open()
    {
        Machine.Now += 5_000;
        _recipient = new Recipient(history.Ledger, Findings);
        _node = new TrialNode(Machine, _recipient);
        _steps.Add("the node starts");
    }

    private void Stop()
    {
        _steps.AddRange(_node?.Complaints.Take(4).Select(static text => $"the node has logged: {text}") ?? []);
        _node?.Dispose();
        _node = null;
    }
}
