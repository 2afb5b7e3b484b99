using TimeMachine.Silo.Tests.Hosting;

namespace TimeMachine.Silo.Tests.Documents;

/// <summary>A node that the tests of one class share.</summary>
public sealed class TutorialNode : IAsyncLifetime
{
    private readonly NodePlace _place = new();
    private RunningNode? _node;

    /// <summary>The address of its REST interface.</summary>
    public Uri Url => new(_place.Url);

    /// <inheritdoc/>
    public async ValueTask InitializeAsync()
    {
        _node = new RunningNode(_place, "--Webhooks:AllowLoopback=true");
        await _node.WaitForNewestLevelAsync();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await (_node?.DisposeAsync() ?? ValueTask.CompletedTask);
        _place.Dispose();
    }
}
