using TimeMachine.Core.Raft;

namespace TimeMachine.Core.Engine;

/// <summary>Limits the log entries that all groups keep in memory. An evicted entry is read from disk when a peer or
/// the state machine needs it.</summary>
public sealed class EntryCache
{
    private readonly EngineOptions _options;
    private readonly PayloadArena _arena;
    private readonly List<GroupSlot> _open;
    private long _copiedAtTrim;

    internal EntryCache(EngineOptions options, PayloadArena arena, List<GroupSlot> open)
    {
        _options = options;
        _arena = arena;
        _open = open;
    }

    /// <summary>The size of the payloads in memory, as of the last turn.</summary>
    public long Bytes { get; private set; }

    /// <summary>Whether entries that cannot be evicted yet exceed the limit. New jobs must then wait.</summary>
    public bool IsFull => Bytes > _options.EntryBytesMax;

    /// <summary>Evicts applied entries only while all groups together exceed the cache limit, and only beyond the
    /// group's share. So a single busy group may use nearly the whole cache.</summary>
    internal void OnApplied(GroupSlot slot, LogIndex applied)
    {
        var log = slot.Core.Log;
        Recount(slot);
        var share = _options.CacheBytes / _open.Count;
        var bytesMax = Math.Max(share, log.WindowBytes - (Bytes - _options.CacheBytes));
        log.EvictBeyond(applied, _options.CacheEntries, bytesMax);
        Recount(slot);
    }

    /// <summary>Evicts old entries, even unapplied ones. Each time that half of the limit has been appended, it evicts
    /// those that the previous call has seen. Age counts, not size, because one small entry keeps a slab alive.
    /// </summary>
    internal void Trim()
    {
        if (!IsFull && _arena.CopiedBytes - _copiedAtTrim < _options.EntryBytesMax / 2)
        {
            return;
        }

        _copiedAtTrim = _arena.CopiedBytes;
        foreach (var slot in _open)
        {
            var core = slot.Core;
            var through = Math.Min(slot.LastAtTrim.Value, core.PersistedIndex.Value);
            if (core.Role == RaftRole.Leader)
            {
                // A leader counts its uncommitted bytes by the entries in memory.
                through = Math.Min(through, core.CommitIndex.Value);
            }

            core.Log.EvictThrough(new LogIndex(through));
            slot.LastAtTrim = core.Log.LastIndex;
            Recount(slot);
        }
    }

    internal void Recount(GroupSlot slot)
    {
        Bytes += slot.Core.Log.WindowBytes - slot.HeldBytes;
        slot.HeldBytes = slot.Core.Log.WindowBytes;
    }

    internal void OnClosed(GroupSlot slot) => Bytes -= slot.HeldBytes;
}
