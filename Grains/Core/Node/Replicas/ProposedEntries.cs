namespace TimeMachine.Core.Node;

/// <summary>An entry that this node proposed, with one waiter for each command, in order. If the entry is ever
/// committed, it has this index and term.</summary>
internal readonly record struct ProposedEntry(LogIndex Index, Term Term, List<Waiter> Waiters)
{
    /// <summary>Whether the entry instead has a single waiter for all its commands.</summary>
    public bool IsWhole { get; init; }
}

/// <summary>The proposals of one group that are neither applied nor known to be lost. A proposal is certainly lost when
/// an entry of another term is applied at its index. If a snapshot is installed first, its result is unknown.</summary>
internal sealed class ProposedEntries
{
    private readonly List<ProposedEntry> _waiting = [];
    private readonly Stack<List<Waiter>> _spare = new();

    public bool IsEmpty => _waiting.Count == 0;

    /// <summary>Records an accepted proposal. The waiters are copied.</summary>
    public void Add(LogIndex index, Term term, params ReadOnlySpan<Waiter> waiters) =>
        _waiting.Add(new ProposedEntry(index, term, Copy(waiters)));

    /// <summary>Records an accepted proposal that has a single waiter for all its commands.</summary>
    public void AddWhole(LogIndex index, Term term, Waiter waiter) =>
        _waiting.Add(new ProposedEntry(index, term, Copy(waiter)) { IsWhole = true });

    /// <summary>Removes every proposal at or below the entry that was just applied. Adds those that another leader's
    /// entries have replaced to <paramref name="lost"/>.</summary>
    /// <returns>Whether this node proposed the applied entry. If so, <paramref name="applied"/> is set.</returns>
    public bool Take(LogIndex index, Term term, out ProposedEntry applied, List<ProposedEntry> lost)
    {
        applied = default;
        var isOurs = false;
        for (var i = 0; i < _waiting.Count && _waiting.Count > 0;)
        {
            var entry = _waiting[i];
            if (entry.Index > index)
            {
                i++;
                continue;
            }

            if (entry.Index == index && entry.Term == term)
            {
                applied = entry;
                isOurs = true;
            }
            else
            {
                lost.Add(entry);
            }

            _waiting.RemoveAt(i);
        }

        return isOurs;
    }

    /// <summary>Removes the reservations from all waiters, and passes each to <paramref name="release"/>.</summary>
    public void TakeReservations(Action<Reservation> release)
    {
        foreach (var (_, _, waiters) in _waiting)
        {
            for (var i = 0; i < waiters.Count; i++)
            {
                release(waiters[i].Reserved);
                waiters[i] = waiters[i] with { Reserved = default };
            }
        }
    }

    public IReadOnlyList<ProposedEntry> TakeAll()
    {
        var all = _waiting.ToArray();
        _waiting.Clear();
        return all;
    }

    /// <summary>Returns an entry's list of waiters to the pool. Call it after the responses are sent.</summary>
    public void Recycle(in ProposedEntry entry)
    {
        entry.Waiters.Clear();
        _spare.Push(entry.Waiters);
    }

    private List<Waiter> Copy(params ReadOnlySpan<Waiter> waiters)
    {
        var copy = _spare.Count > 0 ? _spare.Pop() : [];
        copy.AddRange(waiters);
        return copy;
    }
}
