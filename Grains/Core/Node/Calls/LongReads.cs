using TimeMachine.Core.Calls;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <summary>Runs lists and queries a few rows per turn, so that they do not delay heartbeats, claims and writes.
/// </summary>
internal sealed class LongReads(NodeContext node) : IWaiterOwner
{
    /// <summary>With more lists fetching at once, they would evict each other's rows.</summary>
    private const int FetchingMax = 8;

    /// <summary>A list by prefix asks each vnode, and most have no match. This many such reads share a turn.</summary>
    private const int TrivialPerTurnMax = 64;

    private readonly List<OpenList> _fetching = [];
    private readonly Queue<OpenList> _fetched = new();
    private readonly Awaited<PendingRead> _unconfirmed = new();
    private readonly FairQueue<OpenList> _lists = new();
    private readonly Predicate<ScheduleRow> _isCutOff = row => CutOffSchedules.IsRouteDeleted(node.Routes, row);

    public bool HasWork => _fetched.Count > 0 || (!_lists.IsEmpty && _fetching.Count < FetchingMax);

    public void Serve(ulong token, GroupId group, LongRead call, NodeOutput output)
    {
        if (_lists.CountOf(call.Owner) >= call.OpenReadsMax)
        {
            OpenCalls.Refuse(token, ErrorCode.Overloaded, output);
            return;
        }

        var read = _unconfirmed.Add(new PendingRead(token, group, call));
        var refusal = node.Reader.Begin(group, new Waiter(this, read));
        if (refusal != ErrorCode.None)
        {
            _unconfirmed.Remove(read);
            OpenCalls.Refuse(token, refusal, output);
            return;
        }

        node.Calls.Open();
    }

    public void OnResult(ulong token, in JobAnswer answer, MonoMs now, NodeOutput output)
    {
        var read = _unconfirmed.Take(token);
        if (answer.IsOk)
        {
            _lists.Enqueue(read.Call.Owner, new OpenList(node.Replicas.Find(read.Group)!, read));
        }
        else
        {
            node.Calls.Answer(read.Token, answer, output);
        }
    }

    /// <summary>Continues one open list. Databases take turns, and so do the lists of each.</summary>
    public void Advance(MonoMs now, NodeOutput output)
    {
        // A list that only begins a fetch has not used the turn. HasWork limits the number of fetches.
        var trivialCount = 0;
        while (HasWork && (_fetched.TryDequeue(out var list) || _lists.TryDequeue(out list)))
        {
            if (ReadOn(list, now, output) is { } answer)
            {
                node.Calls.Answer(list.Read.Token, answer, output);
                if (!list.Read.Call.WasTrivial(answer) || ++trivialCount == TrivialPerTurnMax)
                {
                    return;
                }
            }
            else if (!list.Rows.IsWaiting)
            {
                _lists.Enqueue(list.Read.Call.Owner, list);
                return;
            }
        }
    }

    private void Await(OpenList list, RowFetch fetch, NodeOutput output)
    {
        _fetching.Add(list);
        output.Fetches.Add(fetch with { Resume = (_, _) => Resume(list) });
    }

    private void Resume(OpenList list)
    {
        _fetching.Remove(list);
        _fetched.Enqueue(list);
    }

    /// <summary>Reads the next rows. Returns the response if the list has ended; otherwise null.</summary>
    private JobAnswer? ReadOn(OpenList list, MonoMs now, NodeOutput output)
    {
        // A snapshot or the group's next replica has other rows, so the list could not continue.
        if (node.Replicas.Find(list.Replica.Group) != list.Replica
            || list.Replica.Machine is not JobStateMachine machine)
        {
            return new JobAnswer(ErrorCode.NotLeader);
        }

        if (list.Replica.IsDamaged)
        {
            return node.Replicas.DamagedAnswer(list.Replica.Group);
        }

        try
        {
            list.Pieces ??= list.Read.Call.Read(machine, node.Options.TimeZones, _isCutOff).GetEnumerator();
            list.Rows.Begin(machine.Probe);
            var hasPiece = list.Pieces.MoveNext();
            Invariant.Require(hasPiece);
            if (list.Rows.End(machine.Probe, list.Replica.Group) is { } fetch && list.Pieces.Current is null)
            {
                Await(list, fetch, output);
            }

            return list.Pieces.Current;
        }
        catch (RowsDamagedException)
        {
            node.Replicas.MarkDamaged(list.Replica, now, output);
            return node.Replicas.DamagedAnswer(list.Replica.Group);
        }
    }

    private readonly record struct PendingRead(ulong Token, GroupId Group, LongRead Call);

    private sealed record OpenList(GroupReplica Replica, PendingRead Read)
    {
        public IEnumerator<JobAnswer?>? Pieces { get; set; }

        public RowWait Rows { get; } = new(FetchPriority.Bulk);
    }
}
