using TimeMachine.Core.Node;

namespace TimeMachine.Core.Loop;

/// <summary>Reports the reads of each group to the <see cref="DataDiskWatch"/>, and acts on a hanging store.</summary>
internal sealed class WatchedBackground(NodeLoop loop, LoopPorts ports, ApplyQueue toApply) : IBackground
{
    private GroupId? _hanging;

    private DataDiskWatch Watch => loop.Core.Fitness.DataDisk;

    public void Run(BackgroundKind kind, Action work) => ports.Background.Run(kind, work);

    public void Post(Action input) => ports.Background.Post(input);

    public void Fetch(FetchPriority priority, Action read) => ports.Background.Fetch(priority, read);

    public void Fetch(GroupId group, FetchPriority priority, Action read)
    {
        var open = Watch.OnReadBegun(group, loop.Now);
        ports.Background.Fetch(group, priority, () =>
        {
            read();
            ports.Background.Post(() => Watch.OnReadEnded(open));
        });
    }

    /// <summary>Called in each turn before entries are applied.</summary>
    public void Advance()
    {
        if (Watch.Hanging == _hanging)
        {
            return;
        }

        if (_hanging is { } recovered)
        {
            toApply.Resume(recovered);
        }

        _hanging = Watch.Hanging;
        if (_hanging is { } group)
        {
            ports.Observer.OnStoreHangs(group);
        }
    }
}
