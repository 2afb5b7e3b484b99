namespace TimeMachine.Client;

/// <summary>Spreads requests over the nodes, and avoids those that have failed recently. Thread-safe.</summary>
internal sealed class NodeAddresses(IEnumerable<string> urls, TimeProvider time)
{
    private static readonly TimeSpan AvoidMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan AvoidMax = TimeSpan.FromSeconds(60);
    private readonly Node[] _nodes = [.. urls.Select(static url => new Node(url.TrimEnd('/')))];
    private readonly Lock _gate = new();
    private int _next;

    public int Count => _nodes.Length;

    /// <summary>Whether requests stay with one node until it fails, instead of going round.</summary>
    private bool Stays { get; init; }

    public string this[int node] => _nodes[node].Url;

    /// <summary>Chooses the next of the allowed nodes. An avoided node is chosen only if all of them are avoided.
    /// </summary>
    public int Choose(Func<int, bool> isAllowed)
    {
        lock (_gate)
        {
            var allowed = Enumerable.Range(_next, Count).Select(node => node % Count).Where(isAllowed).ToList();
            var chosen = allowed.FirstOrDefault(node => !IsAvoided(_nodes[node]), allowed[0]);

            // Only one request at a time finds out whether a failed node is back. The others continue to avoid it.
            _nodes[chosen].AvoidedSince = time.GetTimestamp();
            _next = Stays ? chosen : (chosen + 1) % Count;
            return chosen;
        }
    }

    /// <summary>Returns the address that is so many places after the node that is next in turn.</summary>
    public string UrlAfter(int nodeCount)
    {
        lock (_gate)
        {
            return this[(_next + nodeCount) % Count];
        }
    }

    /// <summary>Chooses a certain node, unless it is avoided.</summary>
    public bool TryChoose(int node)
    {
        lock (_gate)
        {
            if (IsAvoided(_nodes[node]))
            {
                return false;
            }

            _nodes[node].AvoidedSince = time.GetTimestamp();
            return true;
        }
    }

    /// <summary>Returns a copy that stays with one node, which it draws at random.</summary>
    public NodeAddresses Staying() =>
        new(_nodes.Select(static node => node.Url), time) { Stays = true, _next = Random.Shared.Next(Count) };

    public void NoteResponse(int node)
    {
        lock (_gate)
        {
            _nodes[node].AvoidedFor = TimeSpan.Zero;
        }
    }

    /// <summary>Avoids a node for a multiple of the time that the failed try has cost.</summary>
    public void NoteFailure(int node, TimeSpan cost)
    {
        lock (_gate)
        {
            _nodes[node].AvoidedSince = time.GetTimestamp();
            _nodes[node].AvoidedFor = TimeSpan.FromTicks(Math.Clamp(cost.Ticks * 4, AvoidMin.Ticks, AvoidMax.Ticks));
        }
    }

    private bool IsAvoided(Node node) =>
        node.AvoidedFor > TimeSpan.Zero && time.GetElapsedTime(node.AvoidedSince) < node.AvoidedFor;

    private sealed class Node(string url)
    {
        public string Url => url;

        public long AvoidedSince { get; set; }

        public TimeSpan AvoidedFor { get; set; }
    }
}
