using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Node;

/// <summary>Carries messages between <see cref="Polls"/> and <see cref="JobOffers"/>, also within one node.</summary>
internal sealed class PullPost(NodeContext node)
{
    private readonly ByteWriter _writer = new();

    /// <summary>This node's messages to itself.</summary>
    public Queue<PullDemand> OwnDemands { get; } = new();

    /// <inheritdoc cref="OwnDemands"/>
    public Queue<PullSupply> OwnSupplies { get; } = new();

    public void Send(NodeId to, in PullDemand demand, NodeOutput output)
    {
        if (to == node.Self)
        {
            OwnDemands.Enqueue(demand);
            return;
        }

        _writer.Clear();
        demand.Write(_writer);
        node.Messenger.Post(to, NodeMessageKind.PullDemand, _writer.WrittenMemory, output);
    }

    public void Send(NodeId to, PullSupply supply, NodeOutput output)
    {
        if (to == node.Self)
        {
            OwnSupplies.Enqueue(supply);
            return;
        }

        _writer.Clear();
        supply.Write(_writer);
        node.Messenger.Post(to, NodeMessageKind.PullSupply, _writer.WrittenMemory, output);
    }
}
