using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Brings retries and schedules back to a clock that has stepped back. No trigger time changes.</summary>
/// <remarks>See docs/adr/0055-waits-follow-a-corrected-clock.md.</remarks>
public sealed record RewindWaits : JobCommand
{
    /// <summary>The most keys in each list.</summary>
    public const int KeysMax = 32;

    public override JobCommandKind Kind => JobCommandKind.RewindWaits;

    public IReadOnlyList<JobKey> Schedules { get; init; } = [];

    public IReadOnlyList<JobKey> Jobs { get; init; } = [];

    /// <summary>The rewind that this command ends; none if rows are left.</summary>
    public CommandNumber Ends { get; init; }

    internal static RewindWaits Read(in CommandHead head, ref ByteReader reader) =>
        new() { Head = head, Schedules = ReadKeys(ref reader), Jobs = ReadKeys(ref reader), Ends = reader.Number() };

    private protected override void WriteFields(ByteWriter writer)
    {
        WriteKeys(writer, Schedules);
        WriteKeys(writer, Jobs);
        writer.VarI64(Ends.Value);
    }

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        vnode.Jobs.Waits.Clock.Note(vnode.Number, Time, hasOldRows: false);
        vnode.Jobs.Waits.Clock.EndRewind(Ends);
        foreach (var key in Schedules)
        {
            if (vnode.Schedules.Find(key) is { } row && ScheduleRewind.IsNeeded(row, Time))
            {
                vnode.Schedules.Put(key, row, ScheduleRewind.Apply(vnode, key, row));
            }
        }

        foreach (var key in Jobs)
        {
            // The outcome of an open claim computes a new wait, and its release causes another rewind.
            if (!vnode.Jobs.IsClaimed(key) && vnode.Jobs.Find(key) is { } row
                && ClockSteps.IsTakenBack(row.ArmedAt, Time))
            {
                Rearm(vnode, key, row);
            }
        }

        return vnode.Done();
    }

    private static List<JobKey> ReadKeys(ref ByteReader reader)
    {
        var keys = new List<JobKey>();
        for (var count = reader.VarInt(KeysMax); count > 0 && !reader.Failed; count--)
        {
            keys.Add(reader.Key());
        }

        return keys;
    }

    private static void WriteKeys(ByteWriter writer, IReadOnlyList<JobKey> keys)
    {
        writer.VarInt(keys.Count);
        foreach (var key in keys)
        {
            writer.Bytes(key.Bytes);
        }
    }

    private void Rearm(ApplyContext vnode, JobKey key, JobRow row)
    {
        if (row.IsParked)
        {
            vnode.Jobs.Put(key, row, row.RearmedAt(Time));
            return;
        }

        vnode.EmitDisarmed(key, row);
        vnode.Wait(key, row, row.RearmedAt(Time));
    }
}
