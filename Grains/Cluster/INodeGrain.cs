using Orleans.Concurrency;
using TimeMachine.Grains.Activities;

namespace TimeMachine.Grains.Cluster;

/// <summary>A node as a whole: its reports, counts, activity and events. Its key is <c>node@{node}</c>.</summary>
[Alias("timemachine.node-grain")]
internal interface INodeGrain : IGrainWithStringKey
{
    /// <summary>Counts the unfinished jobs of a route (an encoded key) in the vnodes that this node leads.</summary>
    [ResponseTimeout("00:00:02")]
    [Alias("unfinished")]
    public Task<long> CountUnfinishedAsync(Immutable<byte[]> route);

    /// <summary>Measures a database (its name in UTF-8) in the vnodes that this node leads.</summary>
    /// <returns>Two numbers: the unfinished jobs, and the bytes of all jobs.</returns>
    [ResponseTimeout("00:00:02")]
    [Alias("use")]
    public Task<long[]> CountDatabaseAsync(Immutable<byte[]> database);

    /// <summary>Returns the node's attempts for a database in the hour that ends with a minute since 1970; null while
    /// the node is not open.</summary>
    [ResponseTimeout("00:00:02")]
    [Alias("activity")]
    public Task<NodeActivity?> ReadActivityAsync(string database, int lastMinute);

    /// <summary>Returns the node's part of a history; null while the node is not open.</summary>
    [ResponseTimeout("00:00:02")]
    [Alias("history")]
    public Task<NodeHistory?> ReadHistoryAsync(HistoryQuery query);

    /// <summary>Returns the node's part of a database's list of workers; null while the node is not open.</summary>
    [ResponseTimeout("00:00:02")]
    [Alias("workers")]
    public Task<WorkerReport?> ReadWorkersAsync(string database);

    /// <summary>Returns an item for each vnode's replica on the node; null while the node is not open.</summary>
    [ResponseTimeout("00:00:01")]
    [Alias("changes")]
    public Task<VNodeChanges[]?> ReadChangesAsync(ChangeQuery query);

    /// <summary>Returns the node's encoded report; null while the node is not open.</summary>
    [ResponseTimeout("00:00:02")]
    [Alias("report")]
    public Task<byte[]?> ReportAsync();

    /// <summary>Describes the node for an operator; null while the node is not open.</summary>
    [ResponseTimeout("00:00:02")]
    [Alias("describe")]
    public Task<NodeDescription?> DescribeAsync();

    /// <summary>Drains the node for a time, or ends its drain if the time is zero.</summary>
    [ResponseTimeout("00:00:02")]
    [Alias("drain")]
    public Task DrainAsync(TimeSpan duration);

    /// <summary>Announces a new revision of the plan.</summary>
    [OneWay]
    [Alias("plan")]
    public Task AnnouncePlanAsync(int revision);

    /// <summary>Deletes the old rows of a group that is complete on other nodes.</summary>
    /// <returns>False while the node is not open.</returns>
    [ResponseTimeout("00:00:02")]
    [Alias("replaced")]
    public Task<bool> DeleteReplacedAsync(int group);
}
