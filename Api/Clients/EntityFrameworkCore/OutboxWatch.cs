using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace TimeMachine.EntityFrameworkCore;

/// <summary>Reports the tables in which this process saves entries that no relay reads. Each is logged once. It also
/// wakes the relay of a table after a commit.</summary>
/// <remarks>It refuses nothing, because the relay may run in another process. A save only notes its table: during a
/// request, a new context may belong to that request's tenant, and so would not show what the relay reads.</remarks>
internal sealed class OutboxWatch(IReadOnlyList<IOutboxDatabases> relays, ILogger log)
{
    /// <summary>Further tables are not checked.</summary>
    private const int TablesMax = 20_000;

    private static readonly ConditionalWeakTable<JobTypes, OutboxWatch> OfApplications = [];

    private readonly ConcurrentDictionary<OutboxAddress, Table> _tables = new();
    private readonly List<IOutboxDatabases> _polled = [.. relays.Where(static relay => relay.IsPolled)];

    /// <summary>An application can create an outbox without <c>AddOutbox</c>, so this need not be a service.</summary>
    public static OutboxWatch Of(JobTypes types, IServiceProvider services) => OfApplications.GetValue(types, _ => new(
        [.. services.GetServices<IOutboxDatabases>()],
        services.GetService<ILogger<JobOutboxFactory>>() ?? NullLogger<JobOutboxFactory>.Instance));

    public void OnSaved(DbContext context)
    {
        var address = OutboxAddress.Of(context);
        if (_polled.Count > 0)
        {
            Commits.After(context, () => _polled.ForEach(relay => relay.Wake(address)));
        }

        if (!_tables.TryGetValue(address, out var table))
        {
            if (_tables.Count >= TablesMax)
            {
                return;
            }

            table = _tables.GetOrAdd(address, new Table(address, address.Describe(context)));
        }

        table.OnSaved();
        if (relays.Count == 0)
        {
            ReportUnknown(table);
        }
    }

    /// <summary>Checks that a relay knows each table that has got an entry since the last call.</summary>
    public async Task ReportUnknownAsync(CancellationToken token)
    {
        var unknown = Unknown(_tables.Select(static pair => pair.Value).Where(static table => table.TakeSave()));
        if (unknown.Count == 0)
        {
            return;
        }

        // A tenant may have been added since the last list.
        foreach (var relay in relays)
        {
            await TryAsync(() => relay.ListAsync(token), token).ConfigureAwait(false);
            foreach (var database in relay.All.Where(static database => database.Address is null))
            {
                await TryAsync(() => Task.Run(database.LocateAsync, token), token).ConfigureAwait(false);
            }
        }

        Unknown(unknown).ForEach(ReportUnknown);
    }

    /// <summary>Reports each known table whose oldest untaken entry is the same as at the last call.</summary>
    public async Task ReportUntakenAsync(CancellationToken token)
    {
        var known = relays.SelectMany(static relay => relay.All, static (relay, database) => (relay, database))
            .ToLookup(static reader => reader.database.Address);
        foreach (var (address, table) in _tables)
        {
            if (known[address].FirstOrDefault() is ({ } relay, { } database) && table.TakeNeedToLook())
            {
                await TryAsync(() => LookAsync(table, database, relay.IsPolled, token), token).ConfigureAwait(false);
            }
        }
    }

    private async Task LookAsync(Table table, OutboxDatabase database, bool isPolled, CancellationToken token)
    {
        // A relay of this process takes each entry that it can see, however long its backlog is.
        if (isPolled && !await database.HasQueryFilterAsync().ConfigureAwait(false))
        {
            return;
        }

        var (oldest, isHidden) = await database.FindUntakenAsync(token).ConfigureAwait(false);
        var isLeft = isHidden || !isPolled;
        if (oldest is not null && isLeft && (oldest.Id, oldest.JobId) == table.Untaken && table.TryReport())
        {
            OutboxLog.Untaken(log, oldest.Collection, oldest.JobId, table.Description);
        }

        table.Untaken = oldest is null ? null : (oldest.Id, oldest.JobId);
    }

    private List<Table> Unknown(IEnumerable<Table> tables)
    {
        var unknown = tables.ToList();
        if (unknown.Count > 0)
        {
            var known = relays.SelectMany(static relay => relay.All).Select(static one => one.Address).ToHashSet();
            unknown.RemoveAll(table => known.Contains(table.Address));
        }

        return unknown;
    }

    private void ReportUnknown(Table table)
    {
        if (table.TryReport())
        {
            OutboxLog.NoRelay(log, table.Description);
        }
    }

    /// <summary>The relay meets the same failures, and reports them as errors.</summary>
    private async Task TryAsync(Func<Task> step, CancellationToken token)
    {
        try
        {
            await step().ConfigureAwait(false);
        }
        catch (Exception error) when (error is not OutOfMemoryException && !token.IsCancellationRequested)
        {
            OutboxLog.CheckFailed(log, error);
        }
    }

    private sealed class Table(OutboxAddress address, string description)
    {
        private bool _hasSave;
        private bool _needsLook;
        private bool _isReported;

        public OutboxAddress Address => address;

        public string Description => description;

        /// <summary>The oldest untaken entry at the last look.</summary>
        public (long Id, string JobId)? Untaken { get; set; }

        public void OnSaved()
        {
            Volatile.Write(ref _hasSave, true);
            Volatile.Write(ref _needsLook, true);
        }

        public bool TakeSave() => Interlocked.Exchange(ref _hasSave, false) && !_isReported;

        public bool TakeNeedToLook() =>
            (Interlocked.Exchange(ref _needsLook, false) || Untaken is not null) && !_isReported;

        public bool TryReport() => !Interlocked.Exchange(ref _isReported, true);
    }
}
