namespace TimeMachine.Core.Loop;

/// <summary>Proves that a node's route table has every change that was acknowledged before the proof began.</summary>
public readonly record struct RouteProof(long LastRequest)
{
    /// <summary>The time after which the caller gives up, in ms.</summary>
    public const int WaitMsMax = 3_000;

    /// <summary>Asks the system group to confirm the table.</summary>
    public static RouteProof Begin(NodeLoop loop)
    {
        loop.Core.Gate.AskSoon();
        return new RouteProof(loop.Core.Gate.LastRequest);
    }

    /// <summary>Returns whether a request that left after the beginning is confirmed.</summary>
    public bool IsComplete(NodeLoop loop)
    {
        loop.Core.Gate.IsConfirmed(loop.Now);
        return loop.Core.Gate.ConfirmedRequest > LastRequest;
    }
}
