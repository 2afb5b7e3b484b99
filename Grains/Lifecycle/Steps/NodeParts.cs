using Microsoft.Extensions.DependencyInjection;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>The objects that carry out the <see cref="NodeSteps"/>.</summary>
public sealed class NodeParts
{
    private readonly Func<NodeService> _findNode;

    /// <summary>For a node in its own process, whose services are built by one of the steps.</summary>
    public NodeParts(INodeProcess process)
    {
        Process = process;
        _findNode = () => process.Services.GetRequiredService<NodeService>();
    }

    /// <summary>For a node in a silo of another host.</summary>
    internal NodeParts(NodeService node) => _findNode = () => node;

    /// <summary>Null in a silo of another host.</summary>
    internal INodeProcess? Process { get; }

    internal NodeService Node => _findNode();
}
