using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Search;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <content>Answers lists and queries a few rows per turn, so that they do not delay heartbeats, claims and writes.
/// </content>
public sealed partial class NodeCore
{
    /// <summary>A row that is not in memory may take a tenth of a millisecond or more.</summary>
    private const int ListRowsPerTurn = 32;

    /// <summary>A database's further searches are refused with Overloaded, so that the open ones end in time.</summary>
    private const int OpenSearchesMax = 64;

    private readonly FairQueue<OpenList> _lists = new();

    /// <summary>Handles a request to list a vnode's jobs. See <see cref="Call"/> for the token.</summary>
    public void CallList(ulong token, GroupId group, JobListRequest request, MonoMs now, NodeOutput output)
    {
        if (MayServe(token, group, output))
        {
            var read = new LongRead(request.Database, machine => ReadList(machine, request));
            BeginRead(new PendingRead(token, group, List: read), output);
        }
    }

    /// <summary>Handles a query for a vnode. See <see cref="Call"/> for the token.</summary>
    public void CallQuery(ulong token, GroupId group, VNodeQuery query, MonoMs now, NodeOutput output)
    {
        if (!MayServe(token, group, output))
        {
            return;
        }

        if (query.IsWrite)
        {
            CallOperation(token, group, query, now, output);
        }
        else if (query.Kind != QueryKind.Operations && _lists.CountOf(query.Filter.Database) >= OpenSearchesMax)
        {
            output.Answers.Add(new CallAnswer(token, new JobAnswer(ErrorCode.Overloaded), default));
        }
        else
        {
            var read = new LongRead(query.Filter.Database, machine => ReadQuery(machine, query));
            BeginRead(new PendingRead(token, group, List: read), output);
        }
    }

    /// <summary>Continues one open list. Databases take turns, and so do the lists of each.</summary>
    private void AdvanceLists(MonoMs now, NodeOutput output)
    {
        if (!_lists.TryDequeue(out var list))
        {
            return;
        }

        var answer = ReadOn(list, now, output);
        if (answer is { } last)
        {
            _callCount--;
            output.Answers.Add(new CallAnswer(list.Token, last, default));
        }
        else
        {
            _lists.Enqueue(list.Read.Database, list);
        }
    }

    /// <summary>Reads the next rows. Returns the response if the list has ended; otherwise null.</summary>
    private JobAnswer? ReadOn(OpenList list, MonoMs now, NodeOutput output)
    {
        // A snapshot or the group's next replica has other rows, so the list could not continue.
        if (Find(list.Replica.Group) != list.Replica || list.Replica.Machine is not JobStateMachine machine)
        {
            return new JobAnswer(ErrorCode.NotLeader);
        }

        if (list.Replica.IsDamaged)
        {
            return DamagedAnswer(list.Replica.Group);
        }

        try
        {
            list.Pieces ??= list.Read.Pieces(machine).GetEnumerator();
            var hasPiece = list.Pieces.MoveNext();
            Invariant.Require(hasPiece);
            return list.Pieces.Current;
        }
        catch (RowsDamagedException)
        {
            MarkDamaged(list.Replica, now, output);
            return DamagedAnswer(list.Replica.Group);
        }
    }

    private static IEnumerable<JobAnswer?> ReadList(JobStateMachine machine, JobListRequest rest)
    {
        var jobs = new List<JobView>();
        while (true)
        {
            var (rows, bytes) = (Math.Min(rest.RowsMax, ListRowsPerTurn), 0);
            var page = machine.List(rest with { RowsMax = rows });
            foreach (var job in page.Jobs)
            {
                jobs.Add(job);
                bytes += job.Content.Meta.Length + job.Row.Length;
            }

            rest = rest with
            {
                After = page.Next,
                RowsMax = rest.RowsMax - rows,
                JobsMax = rest.JobsMax - page.Jobs.Count,
                BytesMax = rest.BytesMax - bytes,
            };
            yield return page.Next.IsEmpty || rest is { RowsMax: <= 0 } or { JobsMax: <= 0 } or { BytesMax: <= 0 }
                ? new JobAnswer(ErrorCode.None) { Page = new JobListPage(jobs, page.Next), Offset = machine.Numbered }
                : null;
        }
    }

    private static IEnumerable<JobAnswer?> ReadQuery(JobStateMachine machine, VNodeQuery query)
    {
        if (!machine.IsIndexed && query.Kind != QueryKind.Operations)
        {
            yield return new JobAnswer(ErrorCode.IndexBuilding);
            yield break;
        }

        foreach (var result in machine.Query(query))
        {
            yield return result is null ? null : new JobAnswer(ErrorCode.None) { Result = result };
        }
    }

    /// <summary>Reads a vnode in pieces. Each item but the last is null.</summary>
    private sealed record LongRead(string Database, Func<JobStateMachine, IEnumerable<JobAnswer?>> Pieces);

    private sealed record OpenList(ulong Token, GroupReplica Replica, LongRead Read)
    {
        public IEnumerator<JobAnswer?>? Pieces { get; set; }
    }
}
