using TimeMachine.Core.Log;
using TimeMachine.Core.Loop;
using TimeMachine.Core.Node;
using TimeMachine.Core.Tests.Log;

namespace TimeMachine.Core.Tests.Recovery;

/// <summary>All that a node stores. A batch of the log becomes durable in the turn after its write.</summary>
internal sealed class MemoryNodeDisk : INodeDisk
{
    public const int SegmentBytes = 256 * 1024;

    private readonly Queue<Action<NodeLoop>> _completions = new();
    private TestDisk _log = new(SegmentBytes);
    private NodeIdentity? _identity;

    public MemoryRowDisk Rows { get; private init; } = new();

    public TestDisk Log => _log;

    public bool HasData => _log.SlotCount > 0;

    public bool FailsIdentity { get; set; }

    /// <summary>While true, no allocation of a slot in the background ends.</summary>
    public bool IsPrepareHanging { get; set; }

    /// <summary>Copies what is durable.</summary>
    public MemoryNodeDisk Clone() => new() { _log = _log.Clone(), _identity = _identity, Rows = Rows.Clone() };

    /// <summary>Finishes the writes of the last turn.</summary>
    public void Complete(NodeLoop loop)
    {
        while (_completions.TryDequeue(out var complete))
        {
            complete(loop);
        }
    }

    /// <summary>Loses a random part of what is not synced.</summary>
    public void Crash(ulong seed)
    {
        var random = new SplitMix64(seed);
        _completions.Clear();
        _log.Crash(ref random);
    }

    public NodeIdentity? ReadIdentity(out bool exists)
    {
        exists = _identity is not null;
        return _identity;
    }

    public void WriteIdentity(NodeIdentity identity) =>
        _identity = FailsIdentity ? throw new IOException("Too many open files") : identity;

    public ILogImages ReadLog() => new Images(_log.Images());

    public void SetLogAside() => _log = new TestDisk(SegmentBytes);

    public bool TryPrepareNow(int slot)
    {
        _log.Prepare(slot);
        return true;
    }

    public void Prepare(int slot)
    {
        if (!IsPrepareHanging)
        {
            _completions.Enqueue(loop => loop.OnPrepared(slot, TryPrepareNow(slot)));
        }
    }

    public void Write(LogBatch batch)
    {
        var number = batch.Number;
        _log.Write(batch);
        _completions.Enqueue(loop =>
        {
            _log.Sync(number);
            loop.OnSynced(number);
        });
    }

    public bool TryRead(in LogLocation location, Span<byte> into)
    {
        _log.Read(location.Slot, location.Offset, location.Length).CopyTo(into);
        return true;
    }

    private sealed record Images(IReadOnlyList<SegmentImage> All) : ILogImages
    {
        public void Dispose()
        {
            // Memory only.
        }
    }
}
