using System.IO;
using System.Linq;
using TimeMachine.Core.Node;

namespace TimeMachine.Core.Loop;

/// <summary>Reports the reads of each group to the <see cref="DataDiskWatch"/>, probes a suspected data disk, and acts
/// on a hanging store.</summary>
internal sealed class WatchedBackground(NodeLoop loop, LoopPorts ports, ApplyQueue toApply) : IBackground
{
    private GroupId? _hanging;

    private DataDiskWatch Watch => loop.Core.Fitness.DataDisk;

    private SlowDisks Disks => loop.Core.Fitness.Disks;

    public void Run(BackgroundKind kind, Action work) => ports.Background.Run(kind, work);

    public void Post(Action input) => ports.Background.Post(input);

    public void Fetch(FetchPriority priority, Action read) => ports.Background.Fetch(priority, read);

    public void Fetch(GroupId group, FetchPriority priority, Action read)
    {
        var open = Watch.OnReadBegun(group, priority, loop.Now);
        ports.Background.Fetch(group, priority, () =>
        {
            read();
            ports.Background.Post(() => EndRead(open));
        });
    }

    /// <summary>Called in each turn before entries are applied.</summary>
    public void Advance(MonoMs now)
    {
        if (Disks.TryBeginProbe(now))
        {
            BeginProbe();
        }

        FollowHanging();
    }

    private void EndRead(LinkedListNode<DataDiskWatch.Stall> read)
    {
        Disks.CheckJobWait(loop.Now);
        DataDiskWatch.OnReadEnded(read);
    }

    private void BeginProbe()
    {
        var group = loop.Core.Replicas.Select(static replica => replica.Group)
            .FirstOrDefault(group => loop.FilesOf(group)?.Bytes > 0, GroupId.System);
        var files = loop.FilesOf(group);
        ports.Background.Fetch(FetchPriority.Due, () => Probe(group, files));
    }

    /// <summary>Runs in the background.</summary>
    private void Probe(GroupId group, IStoreFiles? files)
    {
        try
        {
            files?.Probe();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            ports.Background.Post(() => loop.NoteDiskError(group, failure));
        }

        ports.Background.Post(() => Disks.OnProbeEnded(loop.Now));
    }

    private void FollowHanging()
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
