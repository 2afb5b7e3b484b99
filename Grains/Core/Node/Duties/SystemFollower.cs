using TimeMachine.Core.Encoding;
using TimeMachine.Core.Permits;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Core.Node;

/// <summary>Every node's side of the system group: it copies the routes and the feature level from its replica, and
/// asks the leader to confirm the routes and renew its permits.</summary>
internal sealed class SystemFollower(NodeContext node, SystemLeader leader) : Duty
{
    private readonly ByteWriter _writer = new();
    private NodeId? _granter;

    /// <summary>A node without peers renews a permit without shares in a turn that happens anyway, or else a second
    /// before the confirmation of its routes ends.</summary>
    public override MonoMs NextDeadline(MonoMs now) => !node.Engine.HasPeers && node.Gate.IsResting
        ? node.Gate.ConfirmedUntil - (PermitTiming.ConfirmedMs - PermitTiming.PermitMs)
        : node.Gate.NextDeadline(now);

    public override void Advance(MonoMs now, NodeOutput output)
    {
        FollowGranter();
        if (node.Gate.TakeRequest(now) is { } request)
        {
            node.Gate.AskBy(Cadence.Next(now, node.Clock.Due.Own(now), PermitTiming.RequestEveryMs));
            Send(request with { LevelMax = node.Engine.LevelMax }, now, output);
        }
    }

    public override void OnOpened(GroupReplica replica)
    {
        if (replica.Machine is SystemStateMachine machine)
        {
            Follow(machine);
            node.Trigger.OnRoutesReplaced();
        }
    }

    public override void OnApplied(in AppliedEntry applied, MonoMs now)
    {
        if (applied.Replica.Machine is not SystemStateMachine machine)
        {
            return;
        }

        var before = node.Routes.Revision;
        Follow(machine);
        if (node.Options.System.IsAlone && !node.Gate.IsConfirmed(now))
        {
            // The entry may be this node's admission, for which an application waits.
            node.Gate.AskSoon();
        }

        if (node.Routes.Revision != before)
        {
            // A call may be waiting for this revision, so spread the commit and confirm the revision at once.
            node.Engine.Beat(GroupId.System);
            node.Gate.AskSoon();
            foreach (var route in machine.ChangedRoutes)
            {
                node.Trigger.OnRouteChanged(route, now);
                leader.OnRouteChanged(route);
            }
        }
    }

    public override ErrorCode? Receive(in NodeMessage message, MonoMs now, NodeOutput output)
    {
        if (message.Kind != NodeMessageKind.PermitResponse)
        {
            return null;
        }

        var error = PermitCodec.TryRead(message.Body.Span, out PermitResponse? response);
        if (response is not null)
        {
            node.KnownRoutes.TakeResponse(response, now);
        }

        return error;
    }

    /// <summary>Never moves the route table backwards. A rebuilt replica starts empty, and copying its table would
    /// leave the node without routes while it might still count as confirmed.</summary>
    private void Follow(SystemStateMachine machine)
    {
        if (machine.Routes.Revision > node.Routes.Revision)
        {
            node.Routes.Follow(machine.Routes);
        }

        // A loss can be recorded without a new revision.
        if (machine.Routes.Revision == node.Routes.Revision)
        {
            node.Routes.Losses = machine.Routes.Losses;
        }

        node.HasAgreedLevel |= machine.Level != FeatureLevel.None;
        node.Engine.TryFollow(machine.Level);
    }

    /// <summary>A new granter moves no share until the holders have reported to it.</summary>
    private void FollowGranter()
    {
        var granter = node.Messenger.LeaderOf(GroupId.System);
        if (granter != _granter)
        {
            _granter = granter;
            node.Gate.AskSoon();
        }
    }

    private void Send(PermitRequest request, MonoMs now, NodeOutput output)
    {
        if (node.Messenger.LeaderOf(GroupId.System) is not { } to)
        {
            node.Gate.OnLeaderUnknown();
        }
        else if (to == node.Self)
        {
            leader.OnRequest(request, now);
        }
        else
        {
            _writer.Clear();
            PermitCodec.Write(_writer, request);
            node.Messenger.Post(to, NodeMessageKind.PermitRequest, _writer.WrittenMemory, output);
        }
    }
}
