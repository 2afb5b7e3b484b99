using System.Runtime.InteropServices;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Raft;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Node;

/// <content>Turns client requests into timestamped commands. A group's commands of one turn share an entry.</content>
public sealed partial class NodeCore
{
    private readonly Dictionary<ulong, PendingRead> _reads = [];
    private readonly List<GroupId> _open = [];
    private ulong _nextRead;
    private int _callCount;

    public int CallCount => _callCount;

    /// <summary>Handles a client's validated request. The response carries <paramref name="token"/>. If it needs
    /// no log entry, it is added to <paramref name="output"/> at once.</summary>
    public void Call(ulong token, GroupId group, JobRequest request, MonoMs now, NodeOutput output)
    {
        if (!MayServe(token, group, output))
        {
            return;
        }

        if (request.IsRead)
        {
            var isOfSchedule = request.Kind == JobRequestKind.GetSchedule;
            BeginRead(new PendingRead(token, group, request.Key) { IsOfSchedule = isOfSchedule }, output);
        }
        else if (request.Kind == JobRequestKind.ChangeSchedule)
        {
            CallSchedule(token, group, request, now, output);
        }
        else
        {
            CallJob(token, group, request, now, output);
        }
    }

    private void CallJob(ulong token, GroupId group, JobRequest request, MonoMs now, NodeOutput output)
    {
        if (request.Content.Meta.Length > JobContent.MetaBytesMax)
        {
            output.Answers.Add(new CallAnswer(token, new JobAnswer(ErrorCode.InvalidRequest), default));
            return;
        }

        var isNewWork = request.Kind is JobRequestKind.Create or JobRequestKind.Upsert;
        if ((isNewWork || request.Kind == JobRequestKind.Restore) && Engine.IsStorageFull(group))
        {
            output.Answers.Add(new CallAnswer(token, new JobAnswer(ErrorCode.StorageFull), default));
            return;
        }

        // A trace may be dropped, but a job without its tags would escape searches and bulk operations.
        if (!request.Content.Tags.IsEmpty && Engine.Level < FeatureLevel.Search)
        {
            output.Answers.Add(new CallAnswer(token, new JobAnswer(ErrorCode.Unavailable), default));
            return;
        }

        if (isNewWork && RefusalFor(group, request.Content.Route) != ErrorCode.None)
        {
            AwaitRoute(token, group, request, now, output);
            return;
        }

        var wakes = request.Kind is JobRequestKind.Redrive or JobRequestKind.RunNow or JobRequestKind.Move;
        if (wakes && !MayWake(token, group, request, now, output))
        {
            return;
        }

        if (!TryTime(group, now, out var time))
        {
            output.Answers.Add(new CallAnswer(token, new JobAnswer(ErrorCode.Overloaded), default));
            return;
        }

        var asked = request with { RouteRevision = Routes.Revision, Content = request.Content.AtLevel(Engine.Level) };
        AddLimited((token, group, request), (KeyedCommand)asked.ToCommand(time, _salts.Next()), now, output);
    }

    /// <summary>Whether this node can serve a call for the group. If not, adds the refusal to the output.</summary>
    private bool MayServe(ulong token, GroupId group, NodeOutput output)
    {
        var core = Engine.Find(group);
        if (core is null || core.Role != RaftRole.Leader)
        {
            AnswerNotLeader(token, core, output);
            return false;
        }

        if (Find(group) is { IsDamaged: true })
        {
            output.Answers.Add(new CallAnswer(token, DamagedAnswer(group), default));
            return false;
        }

        if (_callCount >= _options.CallsMax)
        {
            output.Answers.Add(new CallAnswer(token, new JobAnswer(ErrorCode.Overloaded), default));
            return false;
        }

        return true;
    }

    private static void AnswerNotLeader(ulong token, RaftCore? core, NodeOutput output)
    {
        var leader = NodeId.None;
        if (core is not null && core.Configuration.TryGet(core.Leader, out var member))
        {
            leader = member.Node;
        }

        output.Answers.Add(new CallAnswer(token, new JobAnswer(ErrorCode.NotLeader), leader));
    }

    /// <summary>Adds a command to the entry that the group's leader proposes at the next turn.</summary>
    private void AddCommand(GroupReplica replica, JobCommand command, Waiter waiter, MonoMs now, NodeOutput output)
    {
        command = WithRetention(command);
        replica.Batch.Level = Engine.Level;
        if (!replica.Batch.TryAdd(command))
        {
            Propose(replica, now, output);
            var isAdded = replica.Batch.TryAdd(command);
            Invariant.Require(isAdded);
        }

        if (replica.BatchWaiters.Count == 0)
        {
            _open.Add(replica.Group);
        }

        replica.BatchWaiters.Add(waiter);
    }

    private void ProposeAll(MonoMs now, NodeOutput output)
    {
        foreach (var group in _open)
        {
            if (Find(group) is { } replica)
            {
                Propose(replica, now, output);
            }
        }

        _open.Clear();
    }

    private void Propose(GroupReplica replica, MonoMs now, NodeOutput output)
    {
        if (replica.BatchWaiters.Count == 0)
        {
            return;
        }

        var status = Engine.Propose(replica.Group, replica.Batch.Payload, out var index);
        if (status == ProposeStatus.Accepted)
        {
            var term = Engine.Find(replica.Group)!.Term;
            replica.Proposed.Add(index, term, CollectionsMarshal.AsSpan(replica.BatchWaiters));
        }
        else
        {
            var code = status == ProposeStatus.Overloaded ? ErrorCode.Overloaded : ErrorCode.NotLeader;
            foreach (var waiter in replica.BatchWaiters)
            {
                AnswerOne(waiter, new JobAnswer(code), now, output);
            }
        }

        replica.Batch.Clear();
        replica.BatchWaiters.Clear();
    }

    private void AnswerAll(in ProposedEntry entry, JobAnswer answer, MonoMs now, NodeOutput output)
    {
        foreach (var waiter in entry.Waiters)
        {
            AnswerOne(waiter, answer, now, output);
        }
    }

    private void AnswerOne(Waiter waiter, in JobAnswer answer, MonoMs now, NodeOutput output)
    {
        Release(waiter.Reserved);
        if (waiter.Kind == WaiterKind.Trigger)
        {
            OnTriggerAnswer(waiter.Token, answer, now);
        }
        else if (waiter.Kind == WaiterKind.Deletion)
        {
            OnDeletionAnswer(waiter.Token, answer);
        }
        else if (waiter.Kind == WaiterKind.Schedule)
        {
            OnScheduleAnswer(waiter.Token, answer.Code, now);
        }
        else if (waiter.Kind == WaiterKind.Upkeep)
        {
            OnUpkeepAnswer(waiter.Token, answer.Code, now);
        }
        else if (!TryHoldAnswer(waiter.Token, answer, now, output))
        {
            Invariant.Require(waiter.Kind == WaiterKind.Client);
            _callCount--;
            output.Answers.Add(new CallAnswer(waiter.Token, answer, default));
        }
    }

    private void BeginRead(in PendingRead pending, NodeOutput output)
    {
        var read = ++_nextRead;
        var status = Engine.RequestRead(pending.Group, read);
        if (status == ReadStatus.Accepted)
        {
            _callCount++;
            _reads.Add(read, pending);
        }
        else
        {
            var code = status == ReadStatus.Overloaded ? ErrorCode.Overloaded : ErrorCode.NotLeader;
            output.Answers.Add(new CallAnswer(pending.Token, new JobAnswer(code), default));
        }
    }

    private void TakeReads(MonoMs now, NodeOutput output)
    {
        foreach (var read in output.Engine.Reads)
        {
            if (!read.IsConfirmed)
            {
                AnswerRead(read.Token, new JobAnswer(ErrorCode.NotLeader), now, output);
            }
            else if (Find(read.Group) is { } replica && replica.Point.Index < read.ReadIndex)
            {
                replica.Reads.Add((read.Token, read.ReadIndex));
            }
            else
            {
                AnswerRead(read.Token, default, now, output);
            }
        }
    }

    private void AnswerAppliedReads(GroupReplica replica, MonoMs now, NodeOutput output)
    {
        for (var i = 0; i < replica.Reads.Count;)
        {
            if (replica.Reads[i].Index > replica.Point.Index)
            {
                i++;
                continue;
            }

            AnswerRead(replica.Reads[i].Token, default, now, output);
            replica.Reads.RemoveAt(i);
        }
    }

    /// <summary>Completes a read with <paramref name="refusal"/> or, if that is OK, from the state.</summary>
    private void AnswerRead(ulong read, JobAnswer refusal, MonoMs now, NodeOutput output)
    {
        if (!_reads.Remove(read, out var pending))
        {
            return;
        }

        if (pending.IsOfGranter)
        {
            _hasSystemNews = true;
            _granter?.OnRead(pending.Token, refusal.IsOk, now);
            return;
        }

        if (refusal.IsOk && pending.List is { } list)
        {
            _lists.Enqueue(list.Database, new OpenList(pending.Token, Find(pending.Group)!, list));
            return;
        }

        _callCount--;
        var answer = refusal.IsOk ? Look(pending, now, output) : refusal;
        output.Answers.Add(new CallAnswer(pending.Token, answer, default));
    }

    private JobAnswer Look(in PendingRead pending, MonoMs now, NodeOutput output)
    {
        if (Find(pending.Group) is not { Machine: JobStateMachine jobs } replica)
        {
            return new JobAnswer(ErrorCode.NotLeader);
        }

        if (replica.IsDamaged)
        {
            return DamagedAnswer(pending.Group);
        }

        JobView? view;
        try
        {
            view = pending.IsOfSchedule ? jobs.GetSchedule(pending.Key) : jobs.Get(pending.Key);
        }
        catch (RowsDamagedException)
        {
            MarkDamaged(replica, now, output);
            return DamagedAnswer(pending.Group);
        }

        return view is null
            ? new JobAnswer(pending.IsOfSchedule ? ErrorCode.ScheduleNotFound : ErrorCode.JobNotFound)
            : new JobAnswer(ErrorCode.None, view.Version, view.State)
            {
                View = view,
                Offset = view.Version.Index,
                AttemptCount = view.AttemptCount,
            };
    }

    /// <summary>A client's read of a job or a list, or a read by which the lease granter confirms leadership.</summary>
    private readonly record struct PendingRead(
        ulong Token, GroupId Group, JobKey Key = default, LongRead? List = null, bool IsOfGranter = false)
    {
        public bool IsOfSchedule { get; init; }
    }
}
