namespace TimeMachine.Core.Triggering;

/// <summary>Free slots of workers that a node has been given for one route. Each claim spends one.</summary>
internal sealed class Grant(RouteQueue queue, int slotCount)
{
    /// <summary>A grant closes with the claim at which its metas reach this size.</summary>
    public const int BytesMax = 2 << 20;

    private int _spentBytes;

    public RouteQueue Queue => queue;

    public int UnspentCount { get; private set; } = slotCount;

    /// <summary>Whether the workers confirm each job before they begin it.</summary>
    public bool AwaitsReceipts { get; set; }

    /// <summary>The claims whose jobs have not left the node yet.</summary>
    public List<ClaimRecord> Claims { get; } = [];

    /// <summary>How many more jobs the grant may bring. It never rises.</summary>
    public int LeftCount => UnspentCount + Claims.Count;

    public bool IsFull => _spentBytes >= BytesMax;

    public void Spend(ClaimRecord claim)
    {
        claim.AwaitsReceipt = AwaitsReceipts;
        Claims.Add(claim);
        _spentBytes += claim.Bytes;
        if (--UnspentCount == 0 || IsFull)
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
