namespace TimeMachine.Core.Triggering;

/// <summary>How a route's recipient has responded lately. This decides the <see cref="ClaimPool"/> of its next claim.
/// </summary>
internal sealed class RouteStanding(TriggerOptions options)
{
    /// <summary>The second claim lets other jobs pass one whose request hangs.</summary>
    private const int IdleAllowance = 2;

    private MonoMs _endedAt;
    private int _longCount;

    /// <summary>How many claims the route has earned: twice as many as it held at its last response. So a recipient
    /// that falls silent can at most double them. An untried route has one.</summary>
    public int Allowance { get; private set; } = 1;

    /// <summary>When the last response ended; null if the route is untried.</summary>
    public MonoMs? RespondedAt { get; private set; }

    /// <summary>Whether a claim has lasted <see cref="TriggerOptions.QuickMs"/>, and no quick response has followed its
    /// end.</summary>
    public bool IsSlow { get; private set; }

    /// <summary>Called for a complete response, whatever its status. <paramref name="claimCount"/> includes its claim.
    /// </summary>
    public void OnResponse(int claimCount, MonoMs now)
    {
        Allowance = 2 * claimCount;
        RespondedAt = now;
        _endedAt = now;
        IsSlow = _longCount > 0;
    }

    public void OnLongClaim()
    {
        _longCount++;
        IsSlow = true;
    }

    /// <summary><paramref name="hasResponse"/> includes the response to a request that has passed this one.</summary>
    public void OnLongClaimEnded(bool hasResponse, MonoMs now)
    {
        _longCount--;
        _endedAt = now;
        if (!hasResponse)
        {
            Allowance /= 2;
        }
    }

    /// <summary>Called when a route without claims has work again. Its last results may be out of date.</summary>
    public void OnWakeUp(MonoMs now)
    {
        var idleMs = now - _endedAt;
        if (idleMs >= options.QuickMs)
        {
            Allowance = Math.Min(Allowance, IdleAllowance);
        }

        if (Allowance == 0 && idleMs >= options.ProvenForMs)
        {
            Restart(claimCount: 0);
        }
    }

    /// <summary>Gives the route another chance to show that its recipient responds.</summary>
    public void Restart(int claimCount)
    {
        if (Allowance == 0)
        {
            RespondedAt = null;
        }

        Allowance = Math.Max(Allowance, claimCount + 1);
        IsSlow = _longCount > 0;
    }
}
