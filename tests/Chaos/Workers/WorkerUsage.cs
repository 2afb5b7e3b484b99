namespace TimeMachine.Chaos.Workers;

/// <summary>Samples the resources of a worker's process on Linux, and judges whether they are flat.</summary>
/// <remarks>It compares the medians of the last two quarters, because a runtime warms up in the first ones.</remarks>
internal sealed class WorkerUsage(WorkerProcess worker)
{
    private const int KibPerMib = 1_024;
    private const int QuarterCount = 4;

    /// <summary>A quantity may rise by its percentage plus its slack.</summary>
    private static readonly (string Name, Func<Sample, long> Read, int Percent, int Slack)[] Quantities =
    [
        ("memory (MiB)", static sample => sample.MemoryMib, 5, 4),
        ("threads", static sample => sample.ThreadCount, 0, 12),
        ("descriptors", static sample => sample.DescriptorCount, 0, 16),
    ];

    private readonly List<Sample> _samples = [];
    private Sample? _last;

    public WorkerProcess Worker => worker;

    public async Task SampleAsync()
    {
        if (worker.Status is not null)
        {
            return;
        }

        var status = await File.ReadAllLinesAsync($"/proc/{worker.Id}/status");
        _last = new Sample(
            NumberOf(status, "VmRSS:") / KibPerMib,
            NumberOf(status, "Threads:"),
            Directory.GetFileSystemEntries($"/proc/{worker.Id}/fd").Length,
            worker.Count(WorkerEvent.Finished));
        _samples.Add(_last);
    }

    public void Judge(Report report)
    {
        var name = worker.Start.Name;
        if (_samples.Count < QuarterCount)
        {
            report.Require([$"{name} has too few samples"]);
            return;
        }

        var quarters = _samples.Index().GroupBy(one => one.Index * QuarterCount / _samples.Count, one => one.Item)
            .Select(static quarter => quarter.ToList()).ToList();
        var finished = quarters.ConvertAll(static quarter => quarter[^1].FinishedCount);
        var parts = new List<string> { $"finished jobs {string.Join(", ", finished)}" };
        report.Require(finished.Distinct().Count() == QuarterCount, $"{name} has finished no job in a quarter");
        foreach (var (quantity, read, percent, slack) in Quantities)
        {
            var medians = quarters.ConvertAll(quarter => quarter.Select(read).Order().ElementAt(quarter.Count / 2));
            var limit = medians[^2] + (medians[^2] * percent / 100) + slack;
            parts.Add($"{quantity} {string.Join(", ", medians)} (limit {limit})");
            report.Require(medians[^1] <= limit, $"{quantity} of {name} grew");
        }

        report.Say($"the lasting worker of {name}, by quarter: {string.Join("; ", parts)}");
    }

    public override string ToString() => $"{worker.Start.Name}: {_last?.FinishedCount:N0} jobs, {_last?.MemoryMib} MiB";

    private static long NumberOf(string[] status, string name) => long.Parse(
        Array.Find(status, line => line.StartsWith(name, StringComparison.Ordinal))!
            .Split([' ', '\t'], StringSplitOptions.RemoveEmptyEntries)[1],
        provider: null);

    private sealed record Sample(long MemoryMib, long ThreadCount, long DescriptorCount, int FinishedCount);
}
