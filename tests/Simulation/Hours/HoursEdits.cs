using TimeMachine.Core.Jobs;

namespace TimeMachine.Simulation.Hours;

/// <summary>All hours that clients have asked for. An edit is known by the timeout that it gives its route.</summary>
internal sealed class HoursEdits
{
    private readonly List<(RouteKey Route, HoursModel Hours)> _edits = [];

    /// <returns>The timeout of the new edit.</returns>
    public int Add(RouteKey route, HoursModel hours)
    {
        _edits.Add((route, hours));
        return HoursPlan.FirstTimeoutMs + _edits.Count - 1;
    }

    public HoursModel Of(int timeoutMs) => _edits[timeoutMs - HoursPlan.FirstTimeoutMs].Hours;

    /// <summary>Lists an edit and the later ones of its route. Any of them may be in force by now.</summary>
    public IEnumerable<HoursModel> Since(int timeoutMs)
    {
        var first = timeoutMs - HoursPlan.FirstTimeoutMs;
        return _edits.Skip(first).Where(edit => edit.Route == _edits[first].Route).Select(static edit => edit.Hours);
    }
}
