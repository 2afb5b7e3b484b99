using System.Buffers.Binary;
using System.Globalization;
using System.IO.Hashing;
using System.Text;
using TimeMachine.Core.Jobs.Commands;
using TimeMachine.Core.Jobs.Schedules;

namespace TimeMachine.Core.Jobs;

/// <summary>Creates the job that reports a dead or unknown job, or the start or end of a schedule's overdue state. It
/// is an ordinary job in the same collection and vnode, with the id <c>{clustering key}@dead-salt</c>. Clients cannot
/// use such ids, so the id marks a notification.</summary>
/// <remarks>See docs/adr/0033-notifications-are-ordinary-jobs.md.</remarks>
internal static class Notification
{
    /// <summary>The part of the id between the @ and the salt.</summary>
    public const string NamePrefix = "dead-";

    /// <summary>An id has at most 256 code points. The braces, the name and the salt take 24 of them.</summary>
    private const int ClusteringKeyBytesMax = 232;

    /// <summary>The search for a clustering key fails with a probability of e^-64.</summary>
    private const int TriesPerVNodeMax = 64;

    private static NumberFormatInfo Digits => NumberFormatInfo.InvariantInfo;

    /// <summary>Writes the notification about a job that has just been given up, unless that job is a notification.
    /// </summary>
    /// <remarks>Limits and fences do not apply, because no client could retry it. It takes the place of the job
    /// that has finished, so the number of unfinished jobs does not grow. If its route is missing, it becomes dead
    /// itself and can be redriven.</remarks>
    public static void Create(ApplyContext vnode, JobKey job, JobRow row, OnDeadTerms terms)
    {
        if (IsNotification(job))
        {
            return;
        }

        var prefix = OccurrenceId.Of(ClusteringKeyOf(job, terms.VNodeCount), NamePrefix);
        var salt = SaltOf(row, vnode.Number);

        // A forged backup could contain any id.
        while (vnode.Jobs.Find(KeyOf(job, prefix, salt)) is not null)
        {
            salt++;
        }

        var content = new JobContent
        {
            Route = terms.Route,
            Meta = MetaOf(vnode, job, row),
            Trace = row.Content.Trace,
            TraceState = row.Content.TraceState,
        };
        Write(vnode, KeyOf(job, prefix, salt), salt, content, vnode.Time);
    }

    /// <summary>Returns the alert about a schedule that has just become overdue.</summary>
    public static JobContent OfAlert(ApplyContext vnode, JobKey schedule, ScheduleRow row) =>
        new() { Route = row.Definition.Alert!.Route, Meta = MetaOf(vnode, schedule, row, "overdue") };

    /// <summary>Returns the end of the alert about a schedule, whose row is still overdue.</summary>
    public static JobContent OfRecovery(ApplyContext vnode, JobKey schedule, ScheduleRow row) =>
        new() { Route = row.Definition.Alert!.Route, Meta = MetaOf(vnode, schedule, row, "recovered") };

    /// <summary>Writes a notification. Its key must be unused.</summary>
    /// <remarks>Limits and fences do not apply: a full database is one of the causes that an alert must report.
    /// </remarks>
    public static void Write(ApplyContext vnode, JobKey key, ulong salt, JobContent content, UnixMs due)
    {
        vnode.Wait(key, null, new JobRow
        {
            State = JobState.Scheduled,
            Version = vnode.Number,
            Salt = salt,
            TriggerTime = due,
            Due = due,
            CreatedAt = vnode.Time,
            Content = content,
            RouteRevision = RedriveJob.AnyRevision,
        });
        vnode.Output.CreatedCount++;
    }

    private static bool IsNotification(JobKey key)
    {
        var id = key.PartBytes(2);
        return id[0] == '{' && id[(id.IndexOf((byte)'}') + 1)..].StartsWith("@dead-"u8);
    }

    private static JobKey KeyOf(JobKey job, string prefix, ulong salt) =>
        JobKey.Of(job.Database, job.Collection, prefix + salt.ToString("x16", Digits));

    /// <summary>Includes the command's number, because a redriven job keeps its salt and can fail again.</summary>
    private static ulong SaltOf(JobRow row, CommandNumber number)
    {
        Span<byte> bytes = stackalloc byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(bytes, number.Value);
        return XxHash3.HashToUInt64(bytes, (long)row.Salt);
    }

    /// <summary>Returns the job's own clustering key if it fits between braces. Otherwise returns the lowest number
    /// that maps to the same vnode.</summary>
    private static string ClusteringKeyOf(JobKey job, int vnodeCount)
    {
        var own = JobPlacement.ClusteringKey(job.PartBytes(2));
        if (own.Length <= ClusteringKeyBytesMax && !own.Contains((byte)'}'))
        {
            return System.Text.Encoding.UTF8.GetString(own);
        }

        var database = job.PartBytes(0);
        var collection = job.PartBytes(1);
        var wanted = JobPlacement.VNodeOf(database, collection, job.PartBytes(2), vnodeCount);
        Span<byte> digits = stackalloc byte[10];
        for (var number = 0; number < TriesPerVNodeMax * vnodeCount; number++)
        {
            number.TryFormat(digits, out var length, provider: Digits);
            if (JobPlacement.VNodeOf(database, collection, digits[..length], vnodeCount) == wanted)
            {
                return number.ToString(Digits);
            }
        }

        throw new InvariantViolationException($"No clustering key maps to the vnode of {job}.");
    }

    /// <summary>The JSON is written by hand, because all replicas must produce the same bytes on any runtime.</summary>
    private static byte[] MetaOf(ApplyContext vnode, JobKey job, JobRow row)
    {
        var state = row.State == JobState.Dead ? "dead" : "unknown";
        var json = Begin(vnode, "timemachine.job." + state);
        Add(json, "db", job.Database);
        Add(json, "collection", job.Collection);
        Add(json, "id", job.Id);
        Add(json, "version", row.Version.Value);
        Add(json, "route", row.Route.Id);
        Add(json, "state", state);
        Add(json, "trigger_time", row.TriggerTime.Value);
        Add(json, "attempt_count", row.AttemptCount);
        if (row.LastStatus != 0)
        {
            Add(json, "last_status", row.LastStatus);
        }

        Add(json, "error", AttemptErrorText.Of(row.Attempts[^1].Error));
        return System.Text.Encoding.UTF8.GetBytes(json.Append('}').ToString());
    }

    private static byte[] MetaOf(ApplyContext vnode, JobKey schedule, ScheduleRow row, string state)
    {
        var json = Begin(vnode, "timemachine.schedule." + state);
        Add(json, "db", schedule.Database);
        Add(json, "collection", schedule.Collection);
        Add(json, "schedule", schedule.Id);
        Add(json, "route", row.Definition.Content.Route.Id);
        Add(json, "state", state);
        Add(json, "nominal_time", row.Watch.Awaited.Value);
        Add(json, "overdue_since", row.Watch.OverdueSince.Value);
        if (row.Watch.SucceededAt != default)
        {
            Add(json, "last_success_at", row.Watch.SucceededAt.Value);
        }

        return System.Text.Encoding.UTF8.GetBytes(json.Append('}').ToString());
    }

    private static StringBuilder Begin(ApplyContext vnode, string type)
    {
        var json = new StringBuilder();
        if (!vnode.Rules.AreBefore04)
        {
            Add(json, "type", type);
        }

        return json;
    }

    private static void Add(StringBuilder json, string name, long number) =>
        AddName(json, name).Append(number.ToString(Digits));

    private static void Add(StringBuilder json, string name, string text)
    {
        AddName(json, name).Append('"');
        foreach (var letter in text)
        {
            if (letter is '"' or '\\' or < ' ')
            {
                json.Append("\\u").Append(((int)letter).ToString("x4", Digits));
            }
            else
            {
                json.Append(letter);
            }
        }

        json.Append('"');
    }

    private static StringBuilder AddName(StringBuilder json, string name) =>
        json.Append(json.Length == 0 ? "{\"" : ",\"").Append(name).Append("\":");
}
