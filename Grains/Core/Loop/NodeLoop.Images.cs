using System.Linq;
using TimeMachine.Core.Engine;
using TimeMachine.Core.Node;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.Loop;

/// <content>Sends and receives images.</content>
public sealed partial class NodeLoop
{
    private readonly Dictionary<ulong, OutgoingImage> _outgoing = [];
    private readonly Dictionary<GroupId, IncomingImage> _incoming = [];
    private readonly List<IncomingImage> _unreverted = [];

    /// <summary>How many images have replaced a replica's rows.</summary>
    public int ImagesInstalled { get; private set; }

    private void TakeImages(EngineOutput engine)
    {
        foreach (var read in engine.ChunkReads)
        {
            ReadChunk(read);
        }

        foreach (var ended in engine.ImagesEnded)
        {
            if (_outgoing.Remove(ended, out var image))
            {
                image.Rows.Dispose();
            }
        }

        foreach (var arrival in engine.ChunkArrivals)
        {
            Stage(arrival with { Bytes = arrival.Bytes.ToArray() });
        }
    }

    private void ReadChunk(in ChunkRead read)
    {
        if (Core.Find(read.Group) is not { IsDamaged: false } replica)
        {
            GiveUp(read);
            return;
        }

        try
        {
            if (!_outgoing.TryGetValue(read.ImageId, out var image))
            {
                if (read.Offset != 0)
                {
                    // The snapshot that the transfer began with is gone.
                    GiveUp(read);
                    return;
                }

                replica.WriteCheckpoint();
                var rows = _stores[read.Group].Snapshot();
                image = new OutgoingImage(read.Group, rows, new ImageWriter(rows), replica.Point);
                _outgoing[read.ImageId] = image;
            }

            var bytes = new byte[read.BytesMax];
            var length = image.Writer.Fill(bytes, out var isLast);
            var point = image.Point;
            Core.Engine.OnChunkRead(
                read, point.Index, point.Term, point.Configuration, (bytes.AsMemory(0, length), isLast));
        }
        catch (RowsDamagedException)
        {
            LoseReplica(read.Group);
        }
        catch (DiskFullException)
        {
            // There is no room for a snapshot: the transfer starts again later.
            GiveUp(read);
        }
    }

    /// <summary>Answers a request for a part without data. The engine waits for an answer to each request.</summary>
    private void GiveUp(in ChunkRead read) => Core.Engine.OnChunkRead(read, default, default, null, default);

    private void Stage(ChunkArrival arrival)
    {
        if (Core.Engine.Find(arrival.Group) is not { } raft)
        {
            // The replica was lost in this turn.
            return;
        }

        var isKnown = _incoming.TryGetValue(arrival.Group, out var image);
        if (isKnown && image!.Last is not null)
        {
            // The previous image is not installed yet. Until then, the replica's own generation is not known.
            Core.Engine.OnImageFailed(arrival);
            return;
        }

        if (!isKnown || image!.Id != arrival.ImageId)
        {
            DropIncoming(arrival.Group);
            image = new IncomingImage(arrival.Group, raft.Self, arrival.ImageId);
            _incoming[arrival.Group] = image;
        }

        _background.Run(BackgroundLane.Images, () => TakePart(image, arrival));
    }

    /// <summary>Runs in the background.</summary>
    private void TakePart(IncomingImage image, ChunkArrival arrival)
    {
        try
        {
            image.Install ??= _rows.BeginInstall(image.Group, image.Replica);
            var error = image.Install.Take(arrival.Bytes.Span);
            var isGood = error == ErrorCode.None && (!arrival.IsLast || image.Install.IsWhole);
            _background.Post(() => EndPart(image, arrival, isGood));
        }
        catch (DiskFullException)
        {
            _background.Post(() => EndPart(image, arrival, isGood: false));
        }
        catch (RowsDamagedException)
        {
            // The generation of the present rows is unreadable, so an image could not be distinguished from them.
            _background.Post(() => LoseIfPresent(image));
        }
    }

    private void LoseIfPresent(IncomingImage image)
    {
        if (_incoming.GetValueOrDefault(image.Group) == image)
        {
            LoseReplica(image.Group);
        }
    }

    private void EndPart(IncomingImage image, in ChunkArrival arrival, bool isGood)
    {
        if (_incoming.GetValueOrDefault(image.Group) != image)
        {
            return;
        }

        if (!isGood)
        {
            DropIncoming(image.Group);
            Core.FailImage(arrival);
        }
        else if (!arrival.IsLast)
        {
            Core.Engine.OnChunkStaged(arrival);
        }
        else if (Core.BeginInstall(arrival))
        {
            image.Last = arrival;
            if (!_running.ContainsKey(image.Group))
            {
                Finish(image);
            }
        }
        else
        {
            DropIncoming(image.Group);
        }
    }

    /// <summary>Finishes an image that waited for a checkpoint. The checkpoint is older, so it must end first.
    /// </summary>
    private void FinishWaitingInstall(GroupId group)
    {
        if (_incoming.TryGetValue(group, out var image) && image.Last is not null)
        {
            Finish(image);
        }
    }

    private void Finish(IncomingImage image) => _background.Run(BackgroundLane.Images, () =>
    {
        try
        {
            var store = image.Install!.Finish();
            _background.Post(() => EndInstall(image, store));
        }
        catch (Exception error) when (error is DiskFullException or RowsDamagedException)
        {
            _background.Post(() => EndInstall(image, store: null));
        }
    });

    private void EndInstall(IncomingImage image, IReplicaStore? store)
    {
        var group = image.Group;
        if (_incoming.GetValueOrDefault(group) != image)
        {
            store?.Dispose();
            if (image.IsReplicaEnded)
            {
                DeleteOnceEnded(group, image.Replica);
            }

            return;
        }

        if (store is null)
        {
            DropIncoming(group);
            Core.FailImage(image.Last!.Value);
            return;
        }

        if (!Core.InstallImage(image.Last!.Value, store.Rows, Now, _output))
        {
            store.Dispose();
            _background.Run(BackgroundLane.Images, () => Revert(image));
            return;
        }

        _incoming.Remove(group);
        _toApply.SkipThrough(group, image.Last.Value.Index);
        EndOutgoing(group);
        _stores[group].Dispose();
        _stores[group] = store;
        _checkpoints[group] = image.Last.Value.Index;
        _background.Run(BackgroundLane.Images, image.Install!.DeleteBefore);
        ImagesInstalled++;
        _observer.OnInstalled(image.Last.Value);
    }

    /// <summary>Runs in the background. Until it is done, the group begins no checkpoint and no other image: after a
    /// crash, the node would find this image's rows, which are older.</summary>
    private void Revert(IncomingImage image)
    {
        try
        {
            image.Install!.Revert();
            _background.Post(() => EndRevert(image));
        }
        catch (DiskFullException)
        {
            _background.Post(() => _unreverted.Add(image));
        }
    }

    private void EndRevert(IncomingImage image)
    {
        if (_incoming.GetValueOrDefault(image.Group) == image)
        {
            _incoming.Remove(image.Group);
            Core.FailImage(image.Last!.Value);
        }
    }

    /// <summary>Retries reverts that found the disk full, unless the replica has ended.</summary>
    private void RevertAgain()
    {
        foreach (var image in _unreverted.Where(image => _incoming.GetValueOrDefault(image.Group) == image))
        {
            _background.Run(BackgroundLane.Images, () => Revert(image));
        }

        _unreverted.Clear();
    }

    private void DropIncoming(GroupId group)
    {
        if (_incoming.Remove(group, out var image))
        {
            _background.Run(BackgroundLane.Images, () => image.Install?.Dispose());
        }
    }

    private void EndOutgoing(GroupId group)
    {
        foreach (var (id, image) in _outgoing.Where(pair => pair.Value.Group == group).ToList())
        {
            image.Rows.Dispose();
            _outgoing.Remove(id);
        }
    }

    private void CloseImages()
    {
        foreach (var image in _outgoing.Values)
        {
            image.Rows.Dispose();
        }

        foreach (var image in _incoming.Values)
        {
            image.Install?.Dispose();
        }
    }

    private sealed record OutgoingImage(GroupId Group, IRowSnapshot Rows, ImageWriter Writer, AppliedPoint Point);
}
