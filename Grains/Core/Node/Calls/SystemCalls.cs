using TimeMachine.Core.Jobs;
using TimeMachine.Core.Permits;
using TimeMachine.Core.Raft;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Node;

/// <summary>Serves the calls that change routes, databases, API keys and nodes in the system group.</summary>
internal sealed class SystemCalls(NodeContext node, SystemLeader leader, RouteDeletions deletions, TenantMemory tenants)
    : IWaiterOwner
{
    private readonly Awaited<(ulong Token, SystemCommandKind Kind)> _proposed = new();

    public void Serve(ulong token, SystemCommand command, MonoMs now, NodeOutput output)
    {
        var core = node.Engine.Find(GroupId.System);
        if (core is not { Role: RaftRole.Leader, LacksRows: false }
            || !node.Clock.TryNow(GroupId.System, now, out var time))
        {
            OpenCalls.RefuseAsFollower(token, core, output);
            return;
        }

        // A revocation that has too few copies could be lost, and its key would work again.
        if (command is CreateKey or DeleteKey && node.IsFirstStart)
        {
            OpenCalls.Refuse(token, ErrorCode.Unavailable, output);
            return;
        }

        // The calling node may have applied the new feature level before this node.
        if (command.LevelNeeded > node.Engine.Level)
        {
            OpenCalls.Refuse(token, ErrorCode.Overloaded, output);
            return;
        }

        var timed = command.WithRoutesMax(node.Options.Databases.RoutesMax) with { Time = time };
        if (timed is CreateKey create)
        {
            timed = create with { AllowsMany = node.Engine.Level >= FeatureLevel.ManyKeys };
        }

        if (SystemCommandCodec.TryDecode(SystemCommandCodec.Encode(timed), out _) != ErrorCode.None)
        {
            // A field is out of range. In the log, this command would stop every replica.
            OpenCalls.Refuse(token, ErrorCode.InvalidRequest, output);
            return;
        }

        if (!tenants.HasRoomFor(timed))
        {
            OpenCalls.Refuse(token, ErrorCode.StorageFull, output);
            return;
        }

        var proposal = _proposed.Add((token, command.Kind));
        if (!node.Proposer.TryPropose(timed, new Waiter(this, proposal)))
        {
            _proposed.Remove(proposal);
            OpenCalls.Refuse(token, ErrorCode.Overloaded, output);
            return;
        }

        node.Calls.Open();
    }

    /// <summary>
    /// Defers the response to a route change, pause or deletion until no node can claim or send by the old revision. A
    /// deletion must also be decided. A new route has no old revision and a resume revokes nothing, so neither waits. A
    /// change of an API key waits until every node knows the new key, or no node accepts the deleted one.
    /// </summary>
    public void OnResult(ulong token, in JobAnswer answer, MonoMs now, NodeOutput output)
    {
        var (call, kind) = _proposed.Take(token);
        var isDeferredKind = kind is SystemCommandKind.PauseRoute or SystemCommandKind.MarkRouteDeleting
                or SystemCommandKind.PatchRoute or SystemCommandKind.PutDatabase or SystemCommandKind.DeleteDatabase
                or SystemCommandKind.RestoreRoute or SystemCommandKind.CreateKey or SystemCommandKind.DeleteKey
            || (kind == SystemCommandKind.PutRoute && !answer.IsNew)
            || (kind == SystemCommandKind.FillCatalog && answer.IsNew);
        if (!isDeferredKind || !answer.IsOk)
        {
            node.Calls.Answer(call, answer, output);
        }
        else if (node.Replicas.Find(GroupId.System) is not { ArmedTerm.Value: > 0 })
        {
            node.Calls.Answer(call, new JobAnswer(ErrorCode.OutcomeUnknown), output);
        }
        else if (kind != SystemCommandKind.MarkRouteDeleting || !deletions.TryDefer(call, answer.Version))
        {
            var isOfKeys = kind is SystemCommandKind.CreateKey or SystemCommandKind.DeleteKey;
            var fenceMs = isOfKeys ? PermitTiming.KeyFenceMs : PermitTiming.FenceMs;
            leader.AwaitInForce(answer.Version, fenceMs, node.Calls.WaiterOf(call), answer, now);
        }
    }
}
