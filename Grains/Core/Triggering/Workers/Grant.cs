namespace TimeMachine.Core.Triggering;

/// <summary>Free slots of workers that a node has been given for one route. Each claim spends one.</summary>
internal sealed class Grant(RouteQueue queue, int slotCount)
{
    public RouteQueue Queue => queue;

    public int UnspentCount { get; private set; } = slotCount;

    /// <summary>The claims whose jobs have not left the node yet.</summary>
    public List<ClaimRecord> Claims { get; } = [];

    /// <summary>How many more jobs the grant may bring. It never rises.</summary>
    public int LeftCount => UnspentCount + Claims.Count;

    public void Spend(ClaimRecord claim)
    {
        Claims.Add(claim);
        if (--UnspentCount == 0)
        {
            Close();
        }
    }

    /// <summary>Gives up the unspent slots.</summary>
    public void Close()
    {
        UnspentCount = 0;
        queue.Grants.Remove(this);
    }
}
