namespace TimeMachine.Grains.Interfaces;

/// <summary>The entry point for .NET services: <c>client.Jobs("shop", "timeouts").CreateAsync(…)</c>.</summary>
public static class JobsExtensions
{
    /// <summary>Returns the grain for the jobs of a collection.</summary>
    /// <param name="grains">An Orleans client, or a silo's grain factory.</param>
    /// <param name="database">The database's name. Its first route creates it.</param>
    /// <param name="collection">The collection's name. Its first job creates it.</param>
    public static IJobsGrain Jobs(this IGrainFactory grains, string database, string collection)
    {
        ArgumentNullException.ThrowIfNull(grains);
        return grains.GetGrain<IJobsGrain>(new CollectionName(database, collection).ToKey());
    }

    /// <summary>Returns the grain for the recurring schedules of a collection.</summary>
    public static ISchedulesGrain Schedules(this IGrainFactory grains, string database, string collection)
    {
        ArgumentNullException.ThrowIfNull(grains);
        return grains.GetGrain<ISchedulesGrain>(new CollectionName(database, collection).ToKey());
    }

    /// <summary>Sets a job's trigger time; see <see cref="IJobsGrain.MoveAsync"/>.</summary>
    public static Task<JobReply> MoveToAsync(
        this IJobsGrain jobs, string id, DateTimeOffset triggerTime, RequestOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(jobs);
        return jobs.MoveAsync(id, new JobMove { TriggerTimeMs = triggerTime.ToUnixTimeMilliseconds() }, options);
    }

    /// <summary>Sets a job's trigger time to now plus a delay; see <see cref="IJobsGrain.MoveAsync"/>.</summary>
    public static Task<JobReply> PutOffAsync(
        this IJobsGrain jobs, string id, TimeSpan delay, RequestOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(jobs);
        return jobs.MoveAsync(id, new JobMove { DelayMs = (long)Math.Ceiling(delay.TotalMilliseconds) }, options);
    }

    /// <summary>Returns the grain for the routes of a database.</summary>
    public static IRoutesGrain Routes(this IGrainFactory grains, string database)
    {
        ArgumentNullException.ThrowIfNull(grains);
        return grains.GetGrain<IRoutesGrain>(database);
    }

    /// <summary>Returns the grain from which workers pull the jobs of a database.</summary>
    public static IWorkersGrain Workers(this IGrainFactory grains, string database)
    {
        ArgumentNullException.ThrowIfNull(grains);
        return grains.GetGrain<IWorkersGrain>(database);
    }

    /// <summary>Returns the grain at which workers wait for many routes of a database.</summary>
    public static IWatchGrain Watch(this IGrainFactory grains, string database)
    {
        ArgumentNullException.ThrowIfNull(grains);
        return grains.GetGrain<IWatchGrain>(database);
    }

    /// <summary>Returns the grain that lists the workers of a database.</summary>
    public static IWorkerListGrain WorkerList(this IGrainFactory grains, string database)
    {
        ArgumentNullException.ThrowIfNull(grains);
        return grains.GetGrain<IWorkerListGrain>(database);
    }

    /// <summary>Returns the grain for the recent activity of a database.</summary>
    public static IActivityGrain Activity(this IGrainFactory grains, string database)
    {
        ArgumentNullException.ThrowIfNull(grains);
        return grains.GetGrain<IActivityGrain>(database);
    }

    /// <summary>Returns the grain that finds and counts the jobs of a database.</summary>
    public static ISearchGrain Search(this IGrainFactory grains, string database)
    {
        ArgumentNullException.ThrowIfNull(grains);
        return grains.GetGrain<ISearchGrain>(database);
    }

    /// <summary>Returns the grain for the bulk operations of a database.</summary>
    public static IBulkGrain Bulk(this IGrainFactory grains, string database)
    {
        ArgumentNullException.ThrowIfNull(grains);
        return grains.GetGrain<IBulkGrain>(database);
    }

    /// <summary>Returns the grain for the limits of databases.</summary>
    public static IDatabasesGrain Databases(this IGrainFactory grains)
    {
        ArgumentNullException.ThrowIfNull(grains);
        return grains.GetGrain<IDatabasesGrain>(0);
    }

    /// <summary>Returns the grain that reads and restores backups.</summary>
    public static IBackupGrain Backups(this IGrainFactory grains)
    {
        ArgumentNullException.ThrowIfNull(grains);
        return grains.GetGrain<IBackupGrain>(0);
    }

    /// <summary>Returns the grain that fills losses from a backup.</summary>
    public static IFillGrain Fills(this IGrainFactory grains)
    {
        ArgumentNullException.ThrowIfNull(grains);
        return grains.GetGrain<IFillGrain>(0);
    }

    /// <summary>Returns the grain for the stored API keys.</summary>
    public static IKeysGrain Keys(this IGrainFactory grains)
    {
        ArgumentNullException.ThrowIfNull(grains);
        return grains.GetGrain<IKeysGrain>(0);
    }

    /// <summary>Returns the grain that reads and changes the cluster.</summary>
    public static IClusterGrain Cluster(this IGrainFactory grains)
    {
        ArgumentNullException.ThrowIfNull(grains);
        return grains.GetGrain<IClusterGrain>(0);
    }
}
