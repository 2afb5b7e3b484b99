using TimeMachine.Core.Log;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Storage.Files;
using TimeMachine.Storage.RaftLog;

namespace TimeMachine.Testing.Node;

/// <summary>The log of a new node. It writes at once, and reports that through <paramref name="post"/>.</summary>
internal sealed class MemoryDisk(IFileSystem files, NodeLoopOptions options, Action<Action<NodeLoop>> post)
    : INodeDisk, IDisposable
{
    private readonly LogDirectory _log = LogDirectory.Open(files, options.LogDirectory, options.Log.SegmentBytes);
    private NodeIdentity? _identity;

    public LogDirectory Log => _log;

    public bool HasData => false;

    public NodeIdentity? ReadIdentity(out bool exists)
    {
        exists = _identity is not null;
        return _identity;
    }

    public void WriteIdentity(NodeIdentity identity) => _identity = identity;

    public ILogImages ReadLog() => _log.ReadImages();

    public void SetLogAside() => _log.SetAside();

    public bool TryPrepareNow(int slot) => _log.TryPrepare(slot);

    public void Prepare(int slot)
    {
        var isPrepared = _log.TryPrepare(slot);
        post(loop => loop.OnPrepared(slot, isPrepared));
    }

    public void Write(LogBatch batch)
    {
        foreach (var operation in batch.Operations)
        {
            _log.Write(operation);
        }

        post(loop => loop.OnSynced(batch.Number));
    }

    public bool TryRead(in LogLocation location, Span<byte> into) => _log.TryRead(location, into);

    public void Dispose() => _log.Dispose();
}
