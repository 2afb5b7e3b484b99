using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Jobs.Search;

namespace TimeMachine.Core.Jobs;

/// <summary>Predicts how much a client's command adds to its database, so that the leader can reserve it.</summary>
internal static class Growth
{
    /// <summary>The size of a new job's row without its content, rounded up.</summary>
    private const int RowBytes = 160;

    /// <summary>Returns the approximate size of a job, including the index entries of its tags.</summary>
    /// <remarks>A full database compares these sizes when it applies a command, so the formula is part of the format.
    /// </remarks>
    public static long BytesOf(JobKey key, JobContent content) => RowBytes + key.Bytes.Length
        + content.Route.Bytes.Length + content.Meta.Length + content.Tags.Bytes.Length + content.TraceState.Length
        + JobIndex.TagBytesOf(key, content);

    /// <summary>Returns the most that a command adds. For a backfill, it is the growth for each of its times.</summary>
    public static DatabaseUse MaxOf(KeyedCommand command, ApplyContext vnode) => command switch
    {
        WriteJob write => new DatabaseUse(1, BytesOf(write.Key, write.Content)),
        FixLane { Limits.IsSet: true } => new DatabaseUse(0, RowBytes + command.Key.Bytes.Length),
        RedriveJob or ReplayJob => new DatabaseUse(1, 0),
        PutSchedule put => new DatabaseUse(1, RowBytes + put.Key.Bytes.Length + put.Definition.Bytes),
        RunSchedule or BackfillSchedule => FindSchedule(vnode, command.Key) is { } row
            ? OfOccurrence(command.Key, row)
            : new DatabaseUse(1, RowBytes),
        RestoreSchedule restore => new DatabaseUse(1, restore.Key.Bytes.Length + restore.Row.Length),
        RestoreJobs restore => OfBlock(restore, find: static _ => null),
        _ => default,
    };

    /// <summary>Returns what a command adds to the present rows. It reads them, so it is only used near a limit.
    /// </summary>
    public static DatabaseUse Of(KeyedCommand command, ApplyContext vnode) => command switch
    {
        DebounceJob write when vnode.Jobs.Find(write.Key) is { } old && Debouncing.IsUnderWay(vnode, write.Key, old) =>
            Larger(BytesOf(write.Key, write.Content)),
        DebounceJob write when vnode.Jobs.Find(write.Key) is { Successor: { } earlier } =>
            Larger(BytesOf(write.Key, write.Content) - BytesOf(write.Key, earlier.Content)),
        WriteJob write and not CreateJob when vnode.Jobs.Find(write.Key) is { IsUnfinished: true } old =>
            Larger(BytesOf(write.Key, write.Content) - BytesOf(write.Key, old.Content)),
        PutSchedule put when FindSchedule(vnode, put.Key) is { } old =>
            Larger(put.Definition.Bytes - old.Definition.Bytes),
        RestoreJobs restore => OfBlock(restore, vnode.Jobs.Find),
        _ => MaxOf(command, vnode),
    };

    public static DatabaseUse OfOccurrence(JobKey schedule, ScheduleRow row) =>
        new(1, OccurrenceId.NameCharsMax + BytesOf(schedule, row.Definition.Content));

    private static DatabaseUse Larger(long bytes) => new(0, Math.Max(0, bytes));

    private static ScheduleRow? FindSchedule(ApplyContext vnode, JobKey key) =>
        vnode.Schedules.Find(key) is { State: not ScheduleState.Deleted } row ? row : null;

    /// <summary>A malformed block adds nothing, because it is refused when it is applied.</summary>
    private static DatabaseUse OfBlock(RestoreJobs restore, Func<JobKey, JobRow?> find)
    {
        var sum = default(DatabaseUse);
        foreach (var (key, row) in RestoreBlock.TryRead(restore.Block, out var block) ? block.Jobs : [])
        {
            var isWritten = find(key) is not { } old || (block.ReplacesCancelled && old.State == JobState.Cancelled);
            sum += isWritten ? new DatabaseUse(row.IsUnfinished ? 1 : 0, BytesOf(key, row.Content)) : default;
            sum += isWritten && row.Successor is { } successor ? Larger(BytesOf(key, successor.Content)) : default;
        }

        return sum;
    }
}
