using TimeMachine.Core.Jobs;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <content>Reads lists a few rows per turn, so that they do not delay heartbeats, claims and writes.</content>
public sealed partial class NodeCore
{
    /// <summary>A row that is not in memory may take a tenth of a millisecond or more.</summary>
    private const int ListRowsPerTurn = 32;

    private readonly Queue<OpenList> _lists = new();

    /// <summary>Continues one open list, in round-robin order.</summary>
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
            _lists.Enqueue(list);
        }
    }

    /// <summary>Reads the next rows. Returns the response if the list has ended; otherwise null.</summary>
    private JobAnswer? ReadOn(OpenList list, MonoMs now, NodeOutput output)
    {
        // The group's next replica begins without rows, so the list would seem to be complete.
        if (Find(list.Group) is not { Machine: JobStateMachine machine } replica || replica.Id != list.Replica)
        {
            return new JobAnswer(ErrorCode.NotLeader);
        }

        if (replica.IsDamaged)
        {
            return DamagedAnswer(list.Group);
        }

        try
        {
            var rows = Math.Min(list.Rest.RowsMax, ListRowsPerTurn);
            var page = machine.List(list.Rest with { RowsMax = rows });
            return list.Add(page, rows)
                ? new JobAnswer(ErrorCode.None) { Page = list.Page, Offset = machine.Numbered }
                : null;
        }
        catch (RowsDamagedException)
        {
            MarkDamaged(replica, now, output);
            return DamagedAnswer(list.Group);
        }
    }

    private sealed class OpenList(ulong token, GroupId group, ReplicaId replica, JobListRequest request)
    {
        private readonly List<JobView> _jobs = [];

        public ulong Token => token;

        public GroupId Group => group;

        public ReplicaId Replica => replica;

        /// <summary>The request for the remaining rows.</summary>
        public JobListRequest Rest { get; private set; } = request;

        public JobListPage Page => new(_jobs, Rest.After);

        /// <summary>Adds a page, and returns whether the list is complete.</summary>
        public bool Add(JobListPage page, int rows)
        {
            var bytes = 0;
            foreach (var job in page.Jobs)
            {
                _jobs.Add(job);
                bytes += job.Content.Meta.Length + job.Row.Length;
            }

            Rest = Rest with
            {
                After = page.Next,
                RowsMax = Rest.RowsMax - rows,
                JobsMax = Rest.JobsMax - page.Jobs.Count,
                BytesMax = Rest.BytesMax - bytes,
            };
            return page.Next.IsEmpty || Rest is { RowsMax: <= 0 } or { JobsMax: <= 0 } or { BytesMax: <= 0 };
        }
    }
}
