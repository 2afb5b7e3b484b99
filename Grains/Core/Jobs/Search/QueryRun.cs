using System.Runtime.InteropServices;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Jobs.Search;

/// <summary>Answers a <see cref="VNodeQuery"/>. Each method is an iterator that yields null
/// after a limited amount of work, and finally the result. The node runs one such piece per turn.</summary>
internal sealed class QueryRun(ApplyContext vnode, VNodeQuery query)
{
    /// <summary>A search for jobs ends after this many steps, because a client waits for the page.</summary>
    private const int JobStepsMax = 10;

    private const int CountStepsMax = 32;

    /// <summary>A result ends with the job at which its metas reach this size.</summary>
    private const int MetaBytesMax = 64 * 1024;

    /// <summary>A step of a count by reason ends at this many jobs, and its result at this many reasons.</summary>
    private const int ReasonsMax = 100;

    /// <summary>A step of a count by reason ends with the job at which the metas reach this size.</summary>
    private const int ReasonStepBytesMax = 512 * 1024;

    private JobFilter Filter => query.Filter;

    public IEnumerable<QueryResult?> Steps() => query.Kind switch
    {
        QueryKind.Jobs => FindJobs(),
        QueryKind.Count => Filter.HasCounters ? ReadCounters() : CountJobs(StateSet.StateCount),
        QueryKind.Histogram => HasHourCounters ? ReadHours() : CountJobs((int)query.StepCount),
        QueryKind.Collections => ReadGroups(JobCounters.ByCollection),
        QueryKind.Routes => ReadGroups(JobCounters.ByRoute),
        QueryKind.Operations => [new QueryResult { Operations = vnode.Operations.Of(Filter.Database) }],
        QueryKind.Reasons => CountReasons(),
        QueryKind.Undecided => vnode.Jobs.Finished.Kept.Total.Count == 0 ? [new QueryResult()] : ReadUndecided(),
        QueryKind.Tagged => new TaggedQuery(vnode, query).Steps(),
        _ => throw new InvariantViolationException($"{query.Kind} is no kind of query."),
    };

    private bool HasHourCounters =>
        Filter == new JobFilter { Database = Filter.Database, States = StateSet.Unfinished, Due = Filter.Due }
        && IsHours(Filter.Due.From.Value) && IsHours(Filter.Due.To.Value) && IsHours(query.StepMs);

    private static bool IsHours(long ms) => ms % JobCounters.HourMs == 0;

    private IEnumerable<QueryResult?> FindJobs()
    {
        var search = new JobSearch(vnode, Filter, query.After, needsRows: true);
        var (found, jobs, bytes) = (new List<FoundJob>(), new List<JobView>(), 0);
        for (var step = 0; ;)
        {
            found.Clear();
            search.Step(query.Limit - jobs.Count, found, MetaBytesMax - bytes);
            step += vnode.Jobs.Probe.HasMissed ? 0 : 1;
            foreach (var job in found)
            {
                jobs.Add(vnode.Jobs.ViewOf(job.Key, job.Row!));
                bytes += job.Row!.PayloadBytes;
            }

            if (search.IsAtEnd || jobs.Count == query.Limit || bytes >= MetaBytesMax || step == JobStepsMax)
            {
                yield return new QueryResult { Jobs = jobs, Reached = search.Position };
                yield break;
            }

            yield return null;
        }
    }

    private IEnumerable<QueryResult?> CountJobs(int length)
    {
        var search = new JobSearch(vnode, Filter, query.After, needsRows: false);
        var (found, counts) = (new List<FoundJob>(), new long[length]);
        for (var step = 0; ;)
        {
            search.Step(int.MaxValue, found, int.MaxValue);
            step += vnode.Jobs.Probe.HasMissed ? 0 : 1;
            found.ForEach(job => counts[IndexOf(job)]++);
            found.Clear();
            if (search.IsAtEnd || step == CountStepsMax)
            {
                yield return new QueryResult { Counts = counts, Reached = search.Position };
                yield break;
            }

            yield return null;
        }
    }

    private IEnumerable<QueryResult?> CountReasons()
    {
        var failed = Filter with { States = Filter.States.Intersect(StateSet.Failed) };
        var search = new JobSearch(vnode, failed, query.After, needsRows: true);
        var found = new List<FoundJob>();
        var reasons = new ReasonCounts();
        for (var step = 0; ;)
        {
            search.Step(ReasonsMax, found, ReasonStepBytesMax);
            step += vnode.Jobs.Probe.HasMissed ? 0 : 1;
            found.ForEach(job => reasons.Add(FailureReason.Of(job.State, job.Row!.Attempts)!, job.State, count: 1));
            found.Clear();
            if (search.IsAtEnd || step == CountStepsMax || reasons.ReasonCount >= ReasonsMax)
            {
                yield return new QueryResult { Groups = reasons.ToList(), Reached = search.Position };
                yield break;
            }

            yield return null;
        }
    }

    private long IndexOf(FoundJob job) =>
        query.Kind == QueryKind.Count ? (int)job.State - 1 : StepOf(new UnixMs(job.Position.Rank));

    private long StepOf(UnixMs due) => (due - Filter.Due.From) / query.StepMs;

    private IEnumerable<QueryResult?> ReadHours()
    {
        byte[] prefix = [RowSpace.Counters, JobCounters.ByHour, .. RowKeys.Part(Filter.Database)];
        byte[] from = [.. prefix, .. RowKeys.Ordered(Filter.Due.From)];
        var scan = new CounterScan(vnode.Store, vnode.Jobs, from, [.. prefix, .. RowKeys.Ordered(Filter.Due.To)]);
        var counts = new long[query.StepCount];
        while (!scan.IsAtEnd)
        {
            foreach (var row in scan.Read())
            {
                counts[StepOf(RowKeys.ReadDue(row.Key.Span, prefix.Length))] += JobCounters.CountOf(row);
            }

            yield return scan.IsAtEnd ? new QueryResult { Counts = counts } : null;
        }
    }

    private IEnumerable<QueryResult?> ReadCounters()
    {
        var scan = CounterScan.Of(vnode.Store, vnode.Jobs, Filter);
        var counts = new long[StateSet.StateCount];
        while (!scan.IsAtEnd)
        {
            var rows = scan.Read();
            rows.ForEach(row => counts[(int)CounterScan.StateOf(row) - 1] += JobCounters.CountOf(row));
            scan.ForEachClaimRead(claim => MoveToClaimed(counts, claim));
            if (!scan.IsAtEnd)
            {
                yield return null;
            }
        }

        for (var state = JobState.Scheduled; state <= JobState.Expired; state++)
        {
            counts[(int)state - 1] = Filter.States.Contains(state) ? counts[(int)state - 1] : 0;
        }

        yield return new QueryResult { Counts = counts };
    }

    private IEnumerable<QueryResult?> ReadGroups(byte kind)
    {
        byte[] prefix = [RowSpace.Counters, kind, .. RowKeys.Part(Filter.Database)];
        var scan = ScanGroups(prefix);
        var groups = new List<(byte[] Name, long[] Counts)>();
        QueryResult? page = null;
        for (var step = 1; page is null; step++)
        {
            AddToGroups(groups, scan.Read(), prefix.Length, StateSet.All);
            scan.ForEachClaimRead(claim => MoveToClaimed(
                CountsOf(groups, kind == JobCounters.ByRoute ? claim.Route.IdBytes : claim.Key.PartBytes(1)), claim));
            page = PageOf(groups, scan, step);
            yield return page;
        }
    }

    private IEnumerable<QueryResult?> ReadUndecided()
    {
        byte[] prefix = [RowSpace.Counters, JobCounters.ByRoute];
        var scan = ScanGroups(prefix);
        var groups = new List<(byte[] Name, long[] Counts)>();
        QueryResult? page = null;
        for (var step = 1; page is null; step++)
        {
            AddToGroups(groups, scan.Read(), prefix.Length, StateSet.Failed);

            // Other databases do not fill the page. But the last one may have further rows, and then the page ends at
            // the one before it.
            var last = scan.IsAtEnd ? [] : groups[^Math.Min(2, groups.Count)..];
            groups.RemoveAll(group => !group.Counts.ContainsAnyExcept(0) && !last.Contains(group));
            page = PageOf(groups, scan, step);
            yield return page;
        }
    }

    private CounterScan ScanGroups(byte[] prefix)
    {
        var from = query.AfterName.Length == 0 ? prefix : RowKeys.After([.. prefix, .. RowKeys.Part(query.AfterName)]);
        return new CounterScan(vnode.Store, vnode.Jobs, from, RowKeys.After(prefix));
    }

    /// <summary>Returns null while the scan should go on. Until its end, the last group may have further rows.
    /// </summary>
    private QueryResult? PageOf(List<(byte[] Name, long[] Counts)> groups, CounterScan scan, int step) =>
        scan.IsAtEnd || groups.Count > query.Limit || (step >= CountStepsMax && groups.Count > 1)
            ? ResultOf(groups, Math.Min(query.Limit, groups.Count - (scan.IsAtEnd ? 0 : 1)))
            : null;

    /// <summary>Deleted counters form empty groups. They are not returned, but a page may end at one.</summary>
    private static QueryResult ResultOf(List<(byte[] Name, long[] Counts)> groups, int count)
    {
        var counted = new List<CountedGroup>(count);
        foreach (var (name, counts) in CollectionsMarshal.AsSpan(groups)[..count])
        {
            if (counts.ContainsAnyExcept(0))
            {
                counted.Add(new CountedGroup(TextOf(name), counts));
            }
        }

        return new() { Groups = counted, GroupsReached = count < groups.Count ? TextOf(groups[count - 1].Name) : "" };
    }

    private static string TextOf(byte[] name) => System.Text.Encoding.UTF8.GetString(name);

    private static long[] CountsOf(List<(byte[] Name, long[] Counts)> groups, ReadOnlySpan<byte> name)
    {
        var index = groups.Count - 1;
        while (!name.SequenceEqual(groups[index].Name))
        {
            index--;
        }

        return groups[index].Counts;
    }

    private static void AddToGroups(
        List<(byte[] Name, long[] Counts)> groups, List<StoredRow> rows, int prefixBytes, StateSet states)
    {
        foreach (var row in rows)
        {
            var rest = row.Key.Span[prefixBytes..];
            var name = rest[..rest.IndexOf((byte)0)];
            if (groups.Count == 0 || !name.SequenceEqual(groups[^1].Name))
            {
                groups.Add((name.ToArray(), new long[StateSet.StateCount]));
            }

            var state = CounterScan.StateOf(row);
            groups[^1].Counts[(int)state - 1] += states.Contains(state) ? JobCounters.CountOf(row) : 0;
        }
    }

    private static void MoveToClaimed(long[] counts, OpenClaim claim)
    {
        counts[(int)claim.RowState - 1]--;
        counts[(int)JobState.Claimed - 1]++;
    }
}
