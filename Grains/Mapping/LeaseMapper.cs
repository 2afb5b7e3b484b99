using System.Buffers.Text;
using System.Globalization;
using TimeMachine.Core.Calls;
using TimeMachine.Core.Encoding;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Jobs.Schedules;
using TimeMachine.Core.Node;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Mapping;

/// <summary>Converts leases between the types of the contract and of the core.</summary>
/// <remarks>Format of a lease's text: docs/formats/pull.md.</remarks>
internal static class LeaseMapper
{
    private const byte Version = 1;
    private const int CharsMax = 4_096;

    public static LeasedJob JobOf(PulledJob job, string cluster)
    {
        var (id, nominal) = (job.Key.Id, job.Content.Nominal.Value);
        return new LeasedJob
        {
            Lease = TextOf(job.Key, job.Lease),
            Collection = job.Key.Collection,
            Id = id,
            WebhookId = WebhookIds.Of(cluster, job.Group, job.Lease.Version, job.Lease.Salt, job.Content),
            Attempt = job.Attempt,
            Fence = job.Lease.Claim.Value,
            TriggerTimeMs = job.TriggerTime.Value,
            LeaseMs = job.LeaseMs,
            TimeoutMs = job.TimeoutMs,
            Meta = job.Content.Meta,
            Schedule = nominal != 0 && OccurrenceId.TrySplit(id, out var schedule, out _) ? schedule : null,
            NominalTimeMs = TimingMapper.OrNull(nominal),
            TraceParent = job.Content.Trace.IsNone ? null : job.Content.Trace.ToString(),
            TraceState = job.Content.TraceState is { Length: > 0 } traceState ? traceState : null,
            Progress = job.Content.Progress,
            LapseCount = job.LapseCount,
            IsSuspect = job.IsSuspect,
            Tags = SearchMapper.TagsOf(job.Content.Tags),
        };
    }

    /// <summary>Returns a call for each lease.</summary>
    public static List<ExtendLease> CallsOf(ExtendSpec extend, List<(JobKey Key, LeaseId Lease)> leases)
    {
        var progress = extend.Progress.IsDefaultOrEmpty
            ? null
            : extend.Progress.ToDictionary(static one => one.Lease);
        var worker = new WorkNote(extend.Worker) { Process = extend.Process };
        var plain = extend.Worker is not null ? worker : null;
        return [.. leases.Zip(extend.Leases, (one, text) => new ExtendLease
        {
            Key = one.Key,
            Lease = one.Lease,
            LeaseMs = extend.LeaseMs ?? 0,
            Note = progress?.GetValueOrDefault(text) is { } own
                ? worker with { Progress = own.Value, Sequence = own.Sequence }
                : plain,
        })];
    }

    /// <summary>Returns the call of a report.</summary>
    public static EndLease CallOf(Settlement job, (JobKey Key, LeaseId Lease) lease) => new()
    {
        Key = lease.Key,
        Lease = lease.Lease,
        Result = (WorkResult)job.Outcome,
        DelayMs = job.DelayMs,
        Message = job.Message,
        Details = AttemptDetails.Of(job.Worker, job.ErrorType, job.ErrorStack),
        Progress = job.Progress,
        TraceId = job.TraceId is { } id
            ? UInt128.Parse(id, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)
            : 0,
    };

    /// <summary>Reads a lease. Its database and route are those of the request, so it reaches no other job.</summary>
    /// <returns>Null if the text is not a lease.</returns>
    public static (JobKey Key, LeaseId Lease)? Read(string? text, RouteKey route)
    {
        if (text is not { Length: <= CharsMax } || !Base64Url.IsValid(text))
        {
            return null;
        }

        var reader = new ByteReader(Base64Url.DecodeFromChars(text));
        var isKnown = reader.U8() == Version;
        var lease = new LeaseId(route, new(reader.VarI64()), new(reader.VarI64()), reader.U64());
        var name = reader.Raw(reader.Remaining);
        return isKnown && !reader.Failed && System.Text.Unicode.Utf8.IsValid(name)
            && JobKey.TryDecode([.. route.Bytes[..^route.IdBytes.Length], .. name], out var key)
            ? (key, lease)
            : null;
    }

    public static LeaseResult ResultOf(in JobAnswer answer) => answer switch
    {
        { Body: LeaseView view } => new LeaseResult((LeaseState)view.Status, view.LeaseMs),
        { IsOk: true } => new LeaseResult(LeaseState.Settled, State: (JobStatus)answer.State),
        { Code: ErrorCode.TooLate } => new LeaseResult(LeaseState.Lost),
        _ => new LeaseResult(LeaseState.Unavailable),
    };

    private static string TextOf(JobKey key, in LeaseId lease)
    {
        var writer = new ByteWriter(32 + key.Bytes.Length);
        writer.U8(Version);
        writer.VarI64(lease.Version.Value);
        writer.VarI64(lease.Claim.Value);
        writer.U64(lease.Salt);
        writer.Raw(key.Bytes[(key.Bytes.IndexOf((byte)0) + 1)..]);
        return Base64Url.EncodeToString(writer.Written);
    }
}
