namespace TimeMachine.Grains.Lifecycle;

/// <summary>One step of a node's start, and the work that undoes it.</summary>
/// <param name="Name">The name in the log.</param>
/// <param name="Needs">The steps that must open before this one, and stay open until it is closed.</param>
public sealed record NodeStep(string Name, IReadOnlyList<string> Needs)
{
    /// <summary>The token is canceled when the node must stop.</summary>
    public required Func<NodeParts, CancellationToken, Task> Open { get; init; }

    /// <summary>Runs once <see cref="Open"/> has ended, even if that failed or was canceled half-way. The token is
    /// canceled when the stop must hurry: it ends waits, but the step still has to close.</summary>
    public Func<NodeParts, CancellationToken, Task> Close { get; init; } = static (_, _) => Task.CompletedTask;

    /// <summary>After this time, a step that has not closed counts as failed, and the next one is closed.</summary>
    public TimeSpan CloseMax { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>Creates a step that only the node's own process runs. A silo of another host skips it.</summary>
    internal static NodeStep OfProcess(
        string name,
        string[] needs,
        Func<INodeProcess, CancellationToken, Task> open,
        Func<INodeProcess, CancellationToken, Task>? close = null)
    {
        return new NodeStep(name, needs)
        {
            Open = (parts, token) => RunAsync(open, parts.Process, token),
            Close = (parts, hurry) => RunAsync(close, parts.Process, hurry),
        };
    }

    /// <summary>Creates a step that every node runs. If it cannot open, <see cref="NodeExit"/> ends the node.</summary>
    internal static NodeStep OfNode(
        string name,
        string[] needs,
        Func<NodeService, CancellationToken, Task> open,
        Func<NodeService, CancellationToken, Task>? close = null)
    {
        return new NodeStep(name, needs)
        {
            Open = (parts, token) => parts.Node.OpenOrRefuseAsync(open, token),
            Close = (parts, hurry) => RunAsync(close, parts.Node, hurry),
        };
    }

    private static Task RunAsync<T>(Func<T, CancellationToken, Task>? work, T? part, CancellationToken token) =>
        work is null || part is null ? Task.CompletedTask : work(part, token);
}
