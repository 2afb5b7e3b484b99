using TimeMachine.Core.Jobs;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Replication;

namespace TimeMachine.Simulation.Nodes;

/// <content>Searches, counts and bulk operations.</content>
public sealed partial class SimNode
{
    /// <summary>Each open query, and the last entry that any replica had applied when it arrived.</summary>
    private readonly Dictionary<ulong, (QueryCall Call, LogIndex Since)> _queryCalls = [];

    /// <summary>Checks the counters and the index of each replica. It runs at the end, so it misses an error that a
    /// snapshot or a later change has removed.</summary>
    public void CheckIndexes()
    {
        foreach (var raft in Core?.Engine.Groups ?? [])
        {
            if (Core!.Find(raft.Group) is not { IsDamaged: false, Machine: JobStateMachine machine })
            {
                continue;
            }

            try
            {
                _observer.Jobs.Searches.CheckReplica(_observer.Jobs.Operations.RowsOf(raft.Group), machine);
            }
            catch (RowsDamagedException error) when (IsDiskTouched)
            {
                _run.World.Trace($"node {Id} has not noticed yet: {error.Message}");
            }
        }
    }

    private void TakeQuery(NodeLoop loop, ulong token, QueryCall call)
    {
        _queryCalls.Add(token, (call, _observer.Jobs.Operations.RowsOf(call.Group).Machine.Applied));
        _observer.Floods.Read(call.Group);
        loop.CallQuery(token, call.Group, call.Query);
    }

    private void AnswerQuery(QueryCall call, LogIndex since, in CallAnswer answer)
    {
        if (!call.Query.IsWrite && answer.Answer.Result is { } result)
        {
            _observer.Jobs.Searches.Check(_observer.Jobs.Operations.RowsOf(call.Group), since, call.Query, result);
        }

        _run.Network.Send(Host, call.Client, CallLane, [], new QueryAnswer(call, answer.Answer, answer.Leader));
    }
}
