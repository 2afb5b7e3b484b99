namespace TimeMachine.StorageFaults.Damage;

/// <summary>Damages the directories of a single node at random, and checks that the documented remedy costs only what
/// was damaged. One seed is one case. See docs/develop/damage-trial.md.</summary>
/// <param name="options">The first seed, the number of cases, and a directory for the files of failed cases.</param>
/// <param name="print">Receives the report.</param>
public sealed class DamageTrial(FaultLoopOptions options, Action<string> print)
{
    /// <summary>Neighbouring seeds share a history, so a short run makes only one.</summary>
    private const int SeedsPerHistory = 8;

    /// <summary>The number of cases that have needed the offline repair.</summary>
    public int RepairCount { get; private set; }

    /// <summary>Runs all cases, also after one has failed.</summary>
    /// <returns>Whether all promises have held.</returns>
    public bool Run()
    {
        var root = Directory.CreateTempSubdirectory("time-machine-damage-").FullName;
        try
        {
            return Run(root);
        }
        finally
        {
            Directory.Delete(root, recursive: true);
        }
    }

    private bool Run(string root)
    {
        var histories = new History?[History.Count];
        var costs = new CostTable();
        var failed = new List<ulong>();
        var begun = TimeProvider.System.GetTimestamp();
        var count = 0;
        for (; count < options.Rounds && !IsTimeOver(begun); count++)
        {
            var seed = options.Seed + (ulong)count;
            var number = (int)(seed / SeedsPerHistory % History.Count);
            histories[number] ??= History.Make(number, root);
            using var run = new DamageCase(seed, histories[number]!.Copy());
            run.Run();
            costs.Add(run);
            RepairCount += run.WasRepaired ? 1 : 0;
            if (!run.Findings.IsEmpty)
            {
                failed.Add(seed);
                Report(seed, run, root);
            }
        }

        costs.Describe().ToList().ForEach(print);
        print(failed.Count == 0
            ? $"OK: {count} cases from seed {options.Seed}, {RepairCount} with a repair"
            : $"FAILED: {failed.Count} of {count} cases, seeds {string.Join(' ', failed)}");
        return failed.Count == 0;
    }

    private bool IsTimeOver(long begun) => TimeProvider.System.GetElapsedTime(begun).TotalMinutes > options.Minutes;

    private void Report(ulong seed, DamageCase run, string root)
    {
        run.Dispose();
        print($"seed {seed} has failed. Repeat it with: damage --seed {seed} --rounds 1");
        foreach (var line in run.Steps.Concat(run.Findings.Describe()))
        {
            print($"  {line.Replace(root + Path.DirectorySeparatorChar, "", StringComparison.Ordinal)}");
        }

        if (run.DamagedDisk is { } disk && options.Rounds == 1)
        {
            var directory = Path.Combine(options.Directory, $"seed-{seed}");
            disk.Export(directory);
            print($"  The files before the repair are in {directory}.");
        }
    }
}
