namespace TimeMachine.Core.Jobs.Forecasts;

/// <summary>The due times of each route of a query, followed by those of all other routes together.</summary>
public sealed class RouteSlots
{
    private readonly Dictionary<RouteKey, int> _indexes = [];
    private readonly List<DueSlots> _slots = [];

    public RouteSlots(ForecastQuery query)
    {
        foreach (var route in query.Routes)
        {
            _indexes[route] = _slots.Count;
            _slots.Add(new DueSlots(query));
        }

        _slots.Add(new DueSlots(query));
    }

    public int Count => _slots.Count;

    public DueSlots this[int index] => _slots[index];

    /// <summary>Adds a vnode's runs, which are in the same order of routes.</summary>
    public void Add(IReadOnlyList<IReadOnlyList<DueRun>> routes)
    {
        for (var i = 0; i < routes.Count; i++)
        {
            foreach (var run in routes[i])
            {
                _slots[i].Add(run);
            }
        }
    }

    internal int IndexOf(RouteKey route) => _indexes.GetValueOrDefault(route, Count - 1);

    internal List<List<DueRun>> ToLists() => _slots.ConvertAll(static slots => slots.ToList());
}
