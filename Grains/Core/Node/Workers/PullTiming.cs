using TimeMachine.Core.Permits;

namespace TimeMachine.Core.Node;

/// <summary>Times, in ms, and sizes on which a node with polls and the leaders of vnodes must agree.</summary>
public static class PullTiming
{
    /// <summary>The interval at which a node with polls tells all nodes that it watches their route.</summary>
    public const int WatchEveryMs = 1_000;

    /// <summary>A watch, or an announcement of jobs, is forgotten after this time.</summary>
    public const int WatchMs = 3_000;

    /// <summary>How long a leader keeps the unspent slots of a grant while due jobs are read or wait for a permit.
    /// </summary>
    public const int UnspentMs = 50;

    /// <summary>Jobs that arrive later than this after their grant are released, and its slots are free again.
    /// </summary>
    public const int GrantMs = PermitTiming.SendWithinMs + 200;

    /// <summary>How long a job waits for a poll, if the one for which it was claimed has returned.</summary>
    public const int BufferMs = 100;

    /// <summary>How long a poll's first job may wait for the other open grants.</summary>
    public const int GatherMs = 50;

    /// <summary>The polls of a route wait like that for this time after one of its jobs has found no poll.</summary>
    public const int GathersForMs = 60_000;

    /// <summary>The time that a leader adds to a first lease. It covers the grant, the wait for a poll, and 200 ms for
    /// the response. So a worker may count the first lease from when it has the job.</summary>
    public const int ArrivalMs = GrantMs + BufferMs + 200;

    /// <summary>How long a leader waits for a job's receipt. It then releases the job, which no worker has begun.
    /// </summary>
    public const int ReceiptMs = 1_000;

    /// <summary>A receipt is refused if the due clock has fallen further behind the job's time than this. Network
    /// delays and a change of leader move that clock by less.</summary>
    public const int EarlyReceiptMsMax = 500;

    /// <summary>The most jobs of one route that are on their way to the polls of one node.</summary>
    public const int RouteJobsMax = 2_048;
}
