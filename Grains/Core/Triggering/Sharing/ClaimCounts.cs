namespace TimeMachine.Core.Triggering;

/// <summary>The numbers of claims that hold a slot, by pool.</summary>
internal sealed class ClaimCounts
{
    public const int PoolCount = (int)ClaimPool.Lease + 1;

    private readonly int[] _counts = new int[PoolCount];

    /// <summary>The claims that need a connection.</summary>
    public int Total { get; private set; }

    /// <summary>The open leases. Those that are about to reach their worker also count in their pool.</summary>
    public int LeaseCount { get; set; }

    /// <summary>The part of the budget of leases that is in use.</summary>
    public int Leased => LeaseCount + this[ClaimPool.Lease];

    /// <summary>The slow and the unearned claims, which have a common limit.</summary>
    public int Lasting => this[ClaimPool.Slow] + this[ClaimPool.Unearned];

    public int this[ClaimPool pool] => _counts[(int)pool];

    public void Add(ClaimPool pool, int change)
    {
        _counts[(int)pool] += change;
        Total += pool == ClaimPool.Lease ? 0 : change;
    }
}
