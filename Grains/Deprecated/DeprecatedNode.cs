using Microsoft.Extensions.DependencyInjection;

namespace TimeMachine.Grains.Cluster;

#pragma warning disable CS0618 // This class serves the deprecated interfaces.

/// <summary>Offers a node under the interfaces of the first release.</summary>
internal sealed class DeprecatedNode(INode node) : INodeReadiness, INodeHandover
{
    public static void AddTo(IServiceCollection services)
    {
        services.AddSingleton<INodeReadiness, DeprecatedNode>();
        services.AddSingleton<INodeHandover, DeprecatedNode>();
    }

    public bool IsReady(out string reason) => node.IsReady(out reason);

    public Task HandOverAsync(CancellationToken cancellationToken) => node.HandOverAsync(cancellationToken);
}

#pragma warning restore CS0618

/// <summary>A part of <see cref="INode"/>.</summary>
[Obsolete("Use INode.")]
public interface INodeReadiness
{
    /// <inheritdoc cref="INode.IsReady"/>
    public bool IsReady(out string reason);
}

/// <summary>A part of <see cref="INode"/>.</summary>
[Obsolete("Use INode.")]
public interface INodeHandover
{
    /// <inheritdoc cref="INode.HandOverAsync"/>
    public Task HandOverAsync(CancellationToken cancellationToken);
}
