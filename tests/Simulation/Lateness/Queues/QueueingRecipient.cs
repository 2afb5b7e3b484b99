using TimeMachine.Simulation.Recipients;

namespace TimeMachine.Simulation.Lateness.Queues;

/// <summary>Accepts the slow jobs in the order of their arrival, each when a slot has worked on it.</summary>
internal sealed class QueueingRecipient(TimedCluster cluster, QueueCase queueCase)
{
    /// <summary>The slow jobs have this in their ids.</summary>
    public const string Slow = "slow";

    private readonly long[] _freeAtMs = new long[queueCase.SlotCount];

    public static bool IsSlow(SendInfo send) => send.Key.Contains(Slow, StringComparison.Ordinal);

    /// <summary>Returns the response to a slow job; null for a quick one.</summary>
    public RecipientPlan? Take(SendInfo send)
    {
        if (!IsSlow(send))
        {
            return null;
        }

        var nowMs = cluster.World.NowUs / 1_000;
        ref var freeAtMs = ref _freeAtMs[Array.IndexOf(_freeAtMs, _freeAtMs.Min())];
        freeAtMs = Math.Max(freeAtMs, nowMs) + queueCase.WorkMs + cluster.Draws.Below(queueCase.WorkSpreadMs);
        return new RecipientPlan { AfterMs = freeAtMs - nowMs, Saw = SenderSaw.Status, Status = 200, IsRead = true };
    }
}
