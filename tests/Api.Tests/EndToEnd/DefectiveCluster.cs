using Microsoft.Extensions.DependencyInjection;

namespace TimeMachine.Api.Tests.EndToEnd;

/// <summary>Three real nodes, in which one grain method throws as a defect would.</summary>
public sealed class DefectiveCluster : RealCluster, IIncomingGrainCallFilter
{
    private volatile string? _method;
    private volatile bool _hasThrown;

    public bool HasThrown => _hasThrown;

    protected override int NodeCount => 3;

    /// <summary>The name has the form <c>Interface.Method</c>.</summary>
    public void Break(string method) => (_method, _hasThrown) = (method, false);

    public Task Invoke(IIncomingGrainCallContext context)
    {
        if (_method != $"{context.InterfaceMethod?.DeclaringType?.Name}.{context.InterfaceMethod?.Name}")
        {
            return context.Invoke();
        }

        _hasThrown = true;
        throw new KeyNotFoundException();
    }

    protected override void Configure(IServiceCollection node) => node.AddSingleton<IIncomingGrainCallFilter>(this);
}
