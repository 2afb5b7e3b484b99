using System.Buffers.Binary;
using System.Globalization;
using Orleans.Concurrency;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs.Operations;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Grains.Advice;
using TimeMachine.Grains.Interfaces;
using TimeMachine.Grains.Interfaces.Validation;
using TimeMachine.Grains.Mapping;
using TimeMachine.Grains.Routing;

namespace TimeMachine.Grains.Front;

/// <summary>Starts and stops the bulk operations of one database on all vnodes, and totals their progress. The vnodes
/// run an operation by themselves, so it does not depend on this grain.</summary>
[StatelessWorker]
[Reentrant]
internal sealed class BulkGrain(Searches searches, IVNodes vnodes, TimeProvider time) : Grain, IBulkGrain
{
    /// <summary>Further starts are refused with TooManyOperations.</summary>
    private const int RunningMax = 4;

    /// <summary>Vnodes keep a few more operations than are shown, so each shown one is known to all of them.</summary>
    private const int ShownMax = 50;

    /// <summary>How long an incomplete operation refuses conflicting ones, in ms. No request lasts longer.</summary>
    private const int StartMsMax = 120_000;

    /// <summary>The maximum time for counting jobs in a dry run, or before a start with a limit. The limit is divided
    /// among the vnodes by their counts.</summary>
    private static readonly TimeSpan FullCountTime = TimeSpan.FromSeconds(20);

    /// <summary>The maximum time for counting jobs before a start without a limit.</summary>
    private static readonly TimeSpan ProgressCountTime = TimeSpan.FromSeconds(3);

    /// <summary>The database that the grain's key names. A node without a silo sets it.</summary>
    public string Database { get => field ??= this.GetPrimaryKeyString(); init; }

    private VNodeQuery ListQuery => new(QueryKind.Operations, new JobFilter { Database = Database });

    public Task<BulkReply> StartAsync(BulkSpec operation, RequestOptions? options = null) =>
        searches.RunAsync(Database, RequestRules.Check(options) ?? SearchRules.Check(operation), async search =>
        {
            var spec = SpecOf(operation, options);

            if (operation.Selector is { Collection: Locks.Home } or { Route: Locks.Home })
            {
                const string Rule = "must not select locks. To free a lock, cancel it by its id";
                return new BulkReply { Error = InvalidField.Because("filter", Rule) };
            }

            var warnings = new BulkWarnings(search, new StoppedRoutes(vnodes.KnownRoutes, spec.CreatedAt));
            if (operation.IsDryRun)
            {
                spec = await CountAsync(search, spec, FullCountTime);
                var counted = OperationOf(spec, []) with { Id = null, State = BulkStatus.DryRun };
                return new BulkReply { Operation = counted with { Warning = await warnings.OfStartAsync(spec) } };
            }

            return spec is { Action: BulkAction.Cancel, Filter.Tags.IsEmpty: false }
                ? await CancelTaggedAsync(search, spec, warnings, isDirect: operation.MayBeDirect && spec.Limit == 0)
                : await StoreAsync(search, spec, warnings);
        });

    public Task<BulkReply> GetAsync(string id) => searches.RunAsync(Database, NameRules.Check("id", id), async search =>
        (await ReadAllAsync(search)).Find(known => known.Operation.Id == id) is { } known
            ? new BulkReply { Operation = known.Operation }
            : Refusal(ErrorCode.OperationNotFound));

    public Task<BulkReply> StopAsync(string id) => searches.RunAsync(
        Database,
        NameRules.Check("id", id),
        async search => await FindOnAnyVNodeAsync(id) is { } spec
            ? await WriteAsync(search, new ChangeOperation(spec) { IsStop = true })
            : Refusal(ErrorCode.OperationNotFound),
        isUrgent: true);

    public Task<BulkList> ListAsync() => searches.RunAsync(Database, invalid: null, async search =>
        new BulkList { Operations = [.. (await ReadAllAsync(search)).Select(static known => known.Operation)] });

    private async Task<BulkReply> CancelTaggedAsync(
        VNodeSearch search, OperationSpec spec, BulkWarnings warnings, bool isDirect)
    {
        var jobs = new TaggedJobs(search, vnodes, spec);
        try
        {
            if (!await jobs.TryCancelAsync(isDirect))
            {
                var reply = WithWarning(await StoreAsync(search, spec, warnings), jobs.Warning);
                return !jobs.HasBegun ? reply
                    : reply.Error is null ? WithWarning(reply, TaggedJobs.NotCounted)
                    : Refusal(ErrorCode.OutcomeUnknown);
            }
        }
        catch (QueryRefusedException) when (jobs.HasBegun)
        {
            return Refusal(ErrorCode.OutcomeUnknown);
        }

        var done = OperationOf(spec, []) with
        {
            Id = null,
            State = BulkStatus.Done,
            ExpectedCount = jobs.ChangedCount + jobs.SkippedCount,
            ChangedCount = jobs.ChangedCount,
            SkippedCount = jobs.SkippedCount,
            Warning = jobs.Warning,
            FinishedAtMs = time.GetUtcNow().ToUnixTimeMilliseconds(),
        };
        return new BulkReply { Operation = done };
    }

    private async Task<BulkReply> StoreAsync(VNodeSearch search, OperationSpec spec, BulkWarnings warnings)
    {
        // Another operation may start during the count, so the operations are read before and after it.
        var countTime = spec.Limit == 0 ? ProgressCountTime : FullCountTime;
        if (await RepeatOrRefuseAsync(search, spec, await ReadAllAsync(search)) is { } reply)
        {
            return reply;
        }

        spec = await CountAsync(search, spec, countTime);
        var warning = await warnings.OfStartAsync(spec);
        var results = await search.AskAllAsync(ListQuery);
        var seen = results[0].Operations.Select(static row => row.Start).DefaultIfEmpty().Max();
        return await RepeatOrRefuseAsync(search, spec, KnownOf(results))
            ?? WithWarning(await StartAsync(search, spec, seen), warning);
    }

    /// <returns>Null if the operation is new, and may start.</returns>
    private async Task<BulkReply?> RepeatOrRefuseAsync(VNodeSearch search, OperationSpec spec, List<Known> all)
    {
        var others = all.FindAll(known => known.Spec.Id != spec.Id);
        var isRefused = others.Count(static known => known.IsRunning) >= RunningMax
            || others.Exists(known => (known.IsRunning || IsStarting(known)) && known.Spec.ConflictsWith(spec));
        var refusal = isRefused ? Refusal(ErrorCode.TooManyOperations) : null;
        return all.Find(known => known.Spec.Id == spec.Id) is not { } repeated ? refusal
            : !repeated.Spec.IsSameRequest(spec) ? Refusal(ErrorCode.KeyReused)
            : repeated.Operation.State != BulkStatus.Incomplete ? new() { Operation = repeated.Operation }
            : repeated.IsStopped ? await WriteAsync(search, new ChangeOperation(repeated.Spec) { IsStop = true })
            : refusal ?? await StartAsync(search, repeated.Spec, seen: null);
    }

    /// <summary>An operation may have finished on vnode 0 before its start reaches the others.</summary>
    private bool IsStarting(Known known) => known is { Operation.State: BulkStatus.Incomplete, IsStopped: false }
        && Math.Abs(time.GetUtcNow().ToUnixTimeMilliseconds() - known.Spec.CreatedAt.Value) < StartMsMax;

    private OperationSpec SpecOf(BulkSpec operation, RequestOptions? options)
    {
        var selector = operation.Selector;
        var states = SearchRules.StatesOf(operation);
        var id = options?.IdempotencyKey is { } key
            ? RequestIds.HashOf(key, 0, "operation", Database)
            : Guid.NewGuid().ToByteArray();
        return new OperationSpec
        {
            Id = BinaryPrimitives.ReadUInt128BigEndian(id),
            Action = (BulkAction)operation.Action,
            Filter = SearchMapper.FilterOf(Database, selector with { States = states }) with
            {
                IsReplayableOnly = operation.Action == BulkKind.Replay,
            },
            ByMs = operation.ByMs ?? 0,
            Limit = operation.Limit ?? 0,
            StartedBy = operation.StartedBy ?? "",
            CreatedAt = new UnixMs(time.GetUtcNow().ToUnixTimeMilliseconds()),
        };
    }

    /// <summary>Returns the operation with its expected number of jobs, and with its limit divided among the vnodes.
    /// </summary>
    private static async Task<OperationSpec> CountAsync(VNodeSearch search, OperationSpec spec, TimeSpan timeMax)
    {
        var limit = spec.Limit == 0 ? long.MaxValue : spec.Limit;
        var parts = await CountCoveredAsync(search, spec.Filter, timeMax, limit);
        var (quotas, left) = (new long[parts.Length], limit);
        for (var vnode = 0; vnode < parts.Length; vnode++)
        {
            quotas[vnode] = Math.Min(left, parts[vnode].Count);
            left -= quotas[vnode];
        }

        // The rest of the limit is for the jobs that were not counted, or else for those that appear before the start.
        var isExact = parts.All(static part => part.IsExact);
        var takers = Enumerable.Range(0, parts.Length).Where(vnode => isExact || !parts[vnode].IsExact).ToList();
        foreach (var (i, vnode) in takers.Index())
        {
            quotas[vnode] += (left / takers.Count) + (i < left % takers.Count ? 1 : 0);
        }

        var expected = isExact || left == 0 ? limit - left : -1;
        return spec with { ExpectedCount = expected, Quotas = spec.Limit == 0 ? [] : quotas };
    }

    /// <summary>Counts the jobs that match a filter in each vnode, without the locks.</summary>
    private static async Task<(long Count, bool IsExact)[]> CountCoveredAsync(
        VNodeSearch search, JobFilter filter, TimeSpan timeMax, long enough)
    {
        var ofLocks = new VNodeQuery(QueryKind.Count, filter with { Collection = Locks.Home });
        var locks = filter.Collection.Length == 0 ? await search.CountAsync(ofLocks, timeMax, long.MaxValue) : [];
        var lockCount = locks.Sum(static part => part.Counts.Sum());
        var all = await search.CountAsync(
            new VNodeQuery(QueryKind.Count, filter), timeMax, Math.Min(enough, long.MaxValue - lockCount) + lockCount);
        return [.. all.Select((part, vnode) => (Math.Max(0, part.Counts.Sum() - LocksIn(vnode)), part.IsExact))];

        long LocksIn(int vnode) => locks.Length == 0 ? 0 : locks[vnode].Counts.Sum();
    }

    /// <summary>Starts on vnode 0 first and uses the spec stored there, so concurrent repeats get the same quotas.
    /// That vnode also refuses a conflict with an operation that it has started after <paramref name="seen"/>.
    /// </summary>
    private async Task<BulkReply> StartAsync(VNodeSearch search, OperationSpec spec, CommandNumber? seen)
    {
        var start = new ChangeOperation(spec) { SeenStart = seen };
        var first = await vnodes.AskAsync(new VNodeId(0), start);
        if (first.BodyOf(start) is not { Spec: var stored })
        {
            return first.Code == ErrorCode.TooManyOperations ? Refusal(first.Code) : Unknown(spec);
        }

        return stored.IsSameRequest(spec)
            ? await WriteAsync(search, new ChangeOperation(stored)) with { IsNew = first.IsNew }
            : Refusal(ErrorCode.KeyReused);
    }

    private async Task<BulkReply> WriteAsync(VNodeSearch search, ChangeOperation change)
    {
        try
        {
            return new BulkReply { Operation = OperationOf(change.Spec, [.. await search.AskAllAsync(change)]) };
        }
        catch (QueryRefusedException)
        {
            return Unknown(change.Spec);
        }
    }

    /// <summary>Finds an operation on any vnode, so that it can be stopped while a vnode is unavailable.</summary>
    /// <returns>Null if all vnodes have answered without it.</returns>
    private async Task<OperationSpec?> FindOnAnyVNodeAsync(string id)
    {
        var (query, refusal) = (new SearchVNode(ListQuery), ErrorCode.None);
        var asked = Enumerable.Range(0, vnodes.Count).Select(vnode => vnodes.AskAsync(new VNodeId(vnode), query));
        await foreach (var answered in Task.WhenEach(asked))
        {
            var answer = await answered;
            if (answer.BodyOf(query)?.Operations.FirstOrDefault(row => IdOf(row.Spec) == id) is { } row)
            {
                return row.Spec;
            }

            if (!answer.IsOk)
            {
                refusal = answer.Code;
            }
        }

        return refusal == ErrorCode.None ? null : throw new QueryRefusedException(refusal);
    }

    private async Task<List<Known>> ReadAllAsync(VNodeSearch search) => KnownOf(await search.AskAllAsync(ListQuery));

    private List<Known> KnownOf(QueryResult[] results)
    {
        return [.. results.SelectMany(static result => result.Operations)
            .GroupBy(static row => row.Spec.Id, (_, rows) => rows.ToList())
            .Select(rows => new Known(rows, OperationOf(rows[0].Spec, rows)))
            .OrderByDescending(static known => (known.Spec.CreatedAt, known.Spec.Id))
            .Where(static (known, age) => age < ShownMax || known.IsRunning)];
    }

    private BulkOperation OperationOf(OperationSpec spec, List<OperationRow> rows)
    {
        var state = rows.Count < vnodes.Count ? BulkStatus.Incomplete
            : rows.Exists(static row => !row.IsFinished) ? BulkStatus.Running
            : rows.Exists(static row => row.IsStopped) ? BulkStatus.Stopped
            : BulkStatus.Done;
        var hasEnded = state is BulkStatus.Done or BulkStatus.Stopped;
        return new BulkOperation
        {
            Id = IdOf(spec),
            Database = Database,
            Action = (BulkKind)spec.Action,
            Selector = SearchMapper.SelectorOf(spec.Filter),
            ByMs = spec.ByMs == 0 ? null : spec.ByMs,
            Limit = spec.Limit == 0 ? null : spec.Limit,
            State = state,
            ExpectedCount = spec.ExpectedCount < 0 ? null : spec.ExpectedCount,
            ChangedCount = rows.Sum(static row => row.ChangedCount),
            SkippedCount = rows.Sum(static row => row.SkippedCount),
            StartedBy = spec.StartedBy.Length == 0 ? null : spec.StartedBy,
            Warning = rows.Exists(static row => row.HasSkippedLane) ? JobWarnings.SkippedLane : null,
            CreatedAtMs = spec.CreatedAt.Value,
            FinishedAtMs = hasEnded ? rows.Max(static row => row.FinishedAt.Value) : null,
        };
    }

    private static BulkReply WithWarning(BulkReply reply, string? warning) => reply.Operation is { } started
        ? reply with { Operation = started with { Warning = TimingWarnings.Join(started.Warning, warning) } }
        : reply;

    private static string IdOf(OperationSpec spec) => spec.Id.ToString("x32", CultureInfo.InvariantCulture);

    private static BulkReply Refusal(ErrorCode code) => new() { Error = Replies.ErrorOf(code) };

    /// <summary>Some vnodes may have applied the change. With the id, the client can read the state.</summary>
    private static BulkReply Unknown(OperationSpec spec)
    {
        var error = Replies.ErrorOf(ErrorCode.OutcomeUnknown);
        return new BulkReply { Error = error with { Details = error.Details.Add("operation", IdOf(spec)) } };
    }

    private sealed record Known(List<OperationRow> Rows, BulkOperation Operation)
    {
        public OperationSpec Spec => Rows[0].Spec;

        public bool IsRunning => Rows.Exists(static row => !row.IsFinished);

        public bool IsStopped => Rows.Exists(static row => row.IsStopped);
    }
}
