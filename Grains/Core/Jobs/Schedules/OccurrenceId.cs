using System.Globalization;

namespace TimeMachine.Core.Jobs.Schedules;

/// <summary>The ids of a schedule's jobs: <c>{schedule}@name</c>. The braces put them into the schedule's vnode, so one
/// command can change both.</summary>
public static class OccurrenceId
{
    /// <summary>A schedule's id has at most 200 code points, and a job's id 256.</summary>
    internal const int NameCharsMax = 53;

    private const string RunPrefix = "run-";

    public static string Of(string schedule, string name) => "{" + schedule + "}@" + name;

    /// <summary>Returns the name of the job that a client's run creates, given the job's version.</summary>
    public static string NameOfRun(CommandNumber version) =>
        RunPrefix + version.Value.ToString(NumberFormatInfo.InvariantInfo);

    /// <summary>Splits the id of a schedule's job. Returns false for an id of another form.</summary>
    public static bool TrySplit(string id, out string schedule, out string name)
    {
        var end = id.IndexOf("}@", StringComparison.Ordinal);
        var isSplit = end > 1 && id[0] == '{' && id.Length - end - 2 <= NameCharsMax
            && System.Text.Ascii.IsValid(id.AsSpan(end));
        (schedule, name) = isSplit ? (id[1..end], id[(end + 2)..]) : ("", "");
        return isSplit;
    }

    internal static bool IsRun(string name) => name.StartsWith(RunPrefix, StringComparison.Ordinal);

    /// <summary>Returns whether a key leaves room for the ids of jobs, and shares their vnode.</summary>
    internal static bool IsScheduleKey(JobKey key) =>
        key.PartBytes(2) is { Length: <= JobKey.PartBytesMax - NameCharsMax - 3 } id && !id.ContainsAny("{}"u8);

    internal static JobKey KeyOf(JobKey schedule, string name)
    {
        var own = schedule.PartBytes(2);
        Span<byte> id = stackalloc byte[own.Length + "{}@".Length + System.Text.Encoding.UTF8.GetByteCount(name)];
        id[0] = (byte)'{';
        own.CopyTo(id[1..]);
        "}@"u8.CopyTo(id[(1 + own.Length)..]);
        System.Text.Encoding.UTF8.GetBytes(name, id[(own.Length + "{}@".Length)..]);
        return schedule.WithId(id);
    }
}
