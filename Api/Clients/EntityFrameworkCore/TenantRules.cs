namespace TimeMachine.EntityFrameworkCore;

/// <summary>Decides which job of the cluster an entry means, if its outbox has tenants.</summary>
/// <remarks>The release 0.5.0 sent all ids as they were, and its jobs do not say to which tenant they belong. While
/// such an older job is unfinished, an entry that may mean it is refused. A direct call creates the same kind of job.
/// The jobs of the database without a tenant keep their ids too, and so do those whose id or lane key is only their
/// tenant's name. A tag tells them apart.</remarks>
/// <param name="database">The database whose entries are sent.</param>
/// <param name="isShared">Whether the relay also reads that table for another tenant, or without one.</param>
/// <param name="jobs">Reads the jobs of the cluster.</param>
internal sealed class TenantRules(OutboxDatabase database, bool isShared, OutboxJobs jobs)
{
    public const string OlderJobText = "An older job has no tenant in its id.";
    private const string TenantTag = "outbox-tenant";

    /// <summary>Only this many jobs at the front of an older lane are read.</summary>
    private const int LaneJobsMax = 100;

    private const string OptionText = "If no two tenants use the same id or lane key, set OutboxTenants.IdsAreUnique.";

    public TenantIds Ids { get; } = new(isShared ? null : database.Tenant);

    /// <summary>Returns false if the table does not show to which tenant an id belongs.</summary>
    public bool KnowsTenantOf(string id) => !isShared || TenantIds.IsGenerated(id) || NamesListedTenant(id);

    /// <summary>Returns whether an entry's job id is final, so that it does not depend on the jobs in the cluster.
    /// </summary>
    public bool IsFinal(string id) => Ids.FullIdOf(id) == id && KnowsTenantOf(id);

    /// <summary>Returns the tags that an entry has from its first try on. They are stored with that try, so that each
    /// relay sends the same job.</summary>
    public string? TagsOf(OutboxEntry entry) =>
        database.Group.SeparatesIds && !isShared && entry is { TryCount: 0, Meta: not null } && LooksOlder(entry.JobId)
            ? OutboxTags.AddIfRoom(entry, TenantTag, database.Tenant is null ? "none" : "in-id")
            : entry.Tags;

    /// <summary>Returns the id that an entry's job has in the cluster; null if it can have none.</summary>
    public async Task<string?> FindIdAsync(OutboxEntry entry, CancellationToken token)
    {
        var fullId = Ids.FullIdOf(entry.JobId);
        var validId = fullId.Length <= OutboxEntry.NameLengthMax && KnowsTenantOf(fullId) ? fullId : null;
        if (fullId == entry.JobId || database.Group.SeparatesIds)
        {
            return validId;
        }

        // The job may have been sent before IdsAreUnique was set.
        var job = validId is null ? null : await jobs.FindAsync(entry.Collection, validId, token).ConfigureAwait(false);
        return job?.Id ?? entry.JobId;
    }

    /// <summary>Says why <see cref="FindIdAsync"/> has returned null.</summary>
    public string ExplainMissingId(OutboxEntry entry) => KnowsTenantOf(entry.JobId)
        ? $"With the tenant's name, the id has more than 256 characters. Use a shorter one. {OptionText}"
        : "Several tenants share this table, or a tenant and the default database do, so the entry's tenant is not "
            + "known. Begin its id with the tenant's name and a colon, or its lane key if it has a lane. Or turn "
            + $"IncludesDefault off. {OptionText}";

    /// <summary>Returns the job with the entry's own id, in any state, if it may belong to this tenant.</summary>
    public async Task<Job?> FindOlderJobAsync(OutboxEntry entry, CancellationToken token) =>
        MayMeanOlderJob(entry.JobId)
        && await jobs.FindAsync(entry.Collection, entry.JobId, token).ConfigureAwait(false) is { } job && IsOlder(job)
            ? job
            : null;

    /// <summary>Returns a job that may belong to this tenant, and that would then have to run before the entry's.
    /// </summary>
    public async Task<Job?> FindOlderJobInLaneAsync(OutboxEntry entry, CancellationToken token)
    {
        if (OutboxLanes.Split(entry).Lane is not { } lane || !MayMeanOlderJob(entry.JobId))
        {
            return null;
        }

        return await jobs.ReadLaneAsync(entry.Collection, lane.Key, token).Take(LaneJobsMax)
            .FirstOrDefaultAsync(
                job => IsOlder(job) && job.TriggerTime.ToUnixTimeMilliseconds() <= entry.TriggerTimeMs, token)
            .ConfigureAwait(false);
    }

    public string ExplainOlderJob(Job older) =>
        $"{OlderJobText} '{older.Id}' may belong to '{database.Tenant}' or to another tenant, so this entry waits "
        + $"until that job has ended. {OptionText} Otherwise cancel that job, and schedule it again through the outbox "
        + "of its tenant if it is still needed.";

    private static bool IsOlder(Job job) => job.Tags?.ContainsKey(TenantTag) != true;

    private bool LooksOlder(string id) => !TenantIds.IsGenerated(id)
        && (database.Tenant is null || (Ids.FullIdOf(id) == id && !NamesListedTenant(id)));

    private bool MayMeanOlderJob(string id) =>
        database.Group.SeparatesIds && Ids.FullIdOf(id) != id && !NamesListedTenant(id);

    private bool NamesListedTenant(string id) => TenantIds.NamesIn(id).Any(database.Group.IsListed);
}
