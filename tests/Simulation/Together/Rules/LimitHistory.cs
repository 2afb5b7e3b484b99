using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Simulation.Together;

/// <summary>The limits that a lane may have had at each time, as far as its client can tell.</summary>
internal sealed class LimitHistory
{
    private readonly List<(Period During, LaneSpec[] Possible)> _states = [(new Period(0, Period.NeverUs), [])];

    /// <param name="changes">The lane's changes, in the order of their requests.</param>
    /// <param name="hadJobs">Whether the lane surely had a job throughout a period.</param>
    public LimitHistory(IEnumerable<LimitChange> changes, Func<Period, bool> hadJobs)
    {
        var everNamed = new HashSet<LaneSpec>();
        LaneSpec[] ofJobs = [];
        LaneSpec? ofOperator = null;
        foreach (var (kind, request, limits) in changes.Distinct())
        {
            if (kind == LimitChangeKind.Fixed)
            {
                ofOperator = limits;
            }
            else if (kind == LimitChangeKind.Named)
            {
                everNamed.Add(limits!);
                ofJobs = [limits!];
            }
            else if (!hadJobs(request))
            {
                // A job that keeps limits sets none in a lane that has fixed ones, which leaves the defaults.
                everNamed.UnionWith(limits is null ? [] : [ofOperator is null ? limits : new LaneSpec()]);
                ofJobs = [.. everNamed];
            }

            _states[^1] = (_states[^1].During with { ToUs = request.ToUs }, _states[^1].Possible);
            _states.Add((new Period(request.FromUs, Period.NeverUs), ofOperator is null ? ofJobs : [ofOperator]));
        }
    }

    public int PlacesMax(Period period) => During(period).Max(static limits => limits.Concurrency);

    public int PlacesMin(Period period) => During(period).Min(static limits => limits.Concurrency);

    public long GapMsMin(Period period) => During(period).Min(static limits => limits.GapMs);

    private IEnumerable<LaneSpec> During(Period period) =>
        _states.Where(state => state.During.Overlaps(period)).SelectMany(static state => state.Possible);
}
