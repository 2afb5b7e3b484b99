namespace TimeMachine.Testing.Node;

/// <summary>The attempts of webhooks and of workers, in order. Thread-safe.</summary>
internal sealed class DeliveryLog
{
    private readonly Lock _gate = new();
    private readonly List<Delivery> _deliveries = [];

    /// <summary>The positions of the workers' attempts that have no outcome yet, by their leases.</summary>
    private readonly Dictionary<string, int> _open = [];

    public IReadOnlyList<Delivery> Copy()
    {
        lock (_gate)
        {
            return [.. _deliveries];
        }
    }

    public void Add(Delivery delivery)
    {
        lock (_gate)
        {
            _deliveries.Add(delivery);
        }
    }

    /// <summary>Adds the attempt of a worker, whose outcome follows.</summary>
    public void Begin(string lease, Delivery delivery)
    {
        lock (_gate)
        {
            _open[lease] = _deliveries.Count;
            _deliveries.Add(delivery);
        }
    }

    public void NoteException(string lease, Exception error)
    {
        lock (_gate)
        {
            if (_open.TryGetValue(lease, out var index))
            {
                _deliveries[index] = _deliveries[index] with { Exception = error };
            }
        }
    }

    /// <summary>Only the first report of an attempt counts.</summary>
    public void End(string lease, WorkerOutcome outcome, string? error)
    {
        lock (_gate)
        {
            if (_open.Remove(lease, out var index))
            {
                _deliveries[index] = _deliveries[index] with { Outcome = outcome, Error = error };
            }
        }
    }
}
