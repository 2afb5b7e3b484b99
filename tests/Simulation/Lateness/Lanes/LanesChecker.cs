using TimeMachine.Core.Jobs;
using TimeMachine.Simulation.Kernel;
using TimeMachine.Simulation.Nodes;

namespace TimeMachine.Simulation.Lateness.Lanes;

/// <summary>Compares the lateness of healthy lanes beside bad ones with their lateness before the trouble.</summary>
internal sealed class LanesChecker(TimedCluster cluster, LaneCase laneCase) : IChecker
{
    private const string Rule = "late-beside-lanes";
    private const long ExtraUsMax = 250_000;
    private static readonly Counter Judged = Counter.Judged(Rule);
    private readonly List<(string Job, long DueUs)> _calm = [];
    private readonly List<(string Job, long DueUs)> _troubled = [];
    private readonly Dictionary<string, long> _arrivedUs = [];

    private World World => cluster.World;

    public void Expect(JobKey key, UnixMs due, bool isCalm) =>
        (isCalm ? _calm : _troubled).Add((key.ToString(), (1_000 * due.Value) - NodeSetup.EpochUs));

    public void OnPulled(JobKey key) => _arrivedUs.TryAdd(key.ToString(), World.NowUs);

    /// <summary>Judges the run, and ends it. A job that has not arrived is as late as it is now.</summary>
    public void Finish()
    {
        foreach (var send in cluster.Observer.Recipients.Sends)
        {
            _arrivedUs.TryAdd(send.Info.Key, send.StartUs - NodeSetup.EpochUs);
        }

        var calmUs = P99UsOf(_calm);
        var troubledUs = P99UsOf(_troubled);
        var finding = $"the p99 is {troubledUs / 1_000} ms beside {laneCase.BadCount} lanes that are "
            + $"{laneCase.Trouble}, and {calmUs / 1_000} ms without them";
        World.Trace($"{finding}");
        World.Count(Judged);
        if (troubledUs > calmUs + ExtraUsMax)
        {
            World.Violate(Rule, finding);
        }

        if (!_arrivedUs.Keys.Any(LaneCase.IsBad))
        {
            World.Violate("not-delivered", "no job of a bad lane has been tried");
        }

        World.Stop();
    }

    public void AfterEvent(World world, int address)
    {
        // The rule is checked once, by Finish.
    }

    /// <summary>Called only if the run has not been finished.</summary>
    public void AtEnd(World world) => world.Violate("routine-stuck", "the lanes have not got all their jobs");

    private long P99UsOf(List<(string Job, long DueUs)> jobs) => jobs
        .Select(each => _arrivedUs.GetValueOrDefault(each.Job, World.NowUs) - each.DueUs)
        .Order()
        .ElementAt(jobs.Count * 99 / 100);
}
