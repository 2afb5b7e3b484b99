using TimeMachine.Core.Encoding;
using TimeMachine.Core.Replication;

namespace TimeMachine.Core.SystemGroup;

/// <content>Continues from a store that has lost rows, or from a log that has lost entries.</content>
public sealed partial class SystemStateMachine
{
    private const int HashBytes = 16;

    /// <summary>Like <see cref="Load"/>, but the meta row may be missing, and first gets the hash of the rows.
    /// </summary>
    internal static SystemStateMachine LoadIncomplete(IRowStore store, SystemOptions options)
    {
        var scratch = new SystemStateMachine(store, options);
        if (!store.TryGet(SystemRows.MetaKey, out _))
        {
            scratch.WriteCheckpoint();
        }

        for (var space = SystemRows.RouteSpace; space <= SystemRows.LossSpace; space++)
        {
            scratch._rows.Load(space);
        }

        store.TryGet(SystemRows.MetaKey, out var meta);
        var writer = new ByteWriter();
        writer.Raw(meta.Span[..^HashBytes]);
        writer.U128(scratch._rows.Hash);
        store.Put(SystemRows.MetaKey, writer.Written);
        return Load(store, options);
    }

    /// <summary>Treats all entries up to an index as applied.</summary>
    internal void SkipTo(LogIndex index) => Applied = index > Applied ? index : Applied;

    /// <summary>Makes the revisions of all later entries higher than those of an index.</summary>
    internal void NumberAfter(LogIndex index) => _numbersAhead = Math.Max(_numbersAhead, index - Applied);
}
