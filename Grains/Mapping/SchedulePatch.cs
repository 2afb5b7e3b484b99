using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.IO.Hashing;
using System.Text;
using TimeMachine.Grains.Interfaces;

namespace TimeMachine.Grains.Mapping;

/// <summary>New values for the named fields of a schedule.</summary>
internal sealed class SchedulePatch(ScheduleSpec values, ScheduleFields fields)
{
    private static readonly ScheduleSpec Blank = new() { Id = "", Route = "", Timing = new() };

    public ScheduleSpec ApplyTo(ScheduleSpec old) =>
        Fill(old with { Timing = ApplyTo(WithoutOtherKind(old.Timing)) }, values);

    /// <summary>Returns a hash that does not depend on the stored schedule, so that a repeat has the same one.
    /// </summary>
    public ulong Fingerprint()
    {
        var own = ApplyTo(Blank);
        var timing = own.Timing;
        object?[] parts =
        [
            (int)fields, timing.Cron, timing.Dialect, timing.EveryMs, timing.AnchorMs, timing.Interval, timing.Unit,
            timing.AnchorLocal, timing.TimeZone, timing.StartMs, timing.EndMs, timing.Count, own.Route, own.Mode,
            own.ExpireAfterMs, own.Missed, own.MissedWindowMs, own.PausesWithRoute, own.Overlap, own.JitterMs,
            own.KeepLast, .. timing.Dates.AsSpan(), .. timing.ExcludeDates.AsSpan(),
        ];

        // Stored request ids contain the hash, so it stays the same for a patch without an alert.
        if (own.Alert is { } alert)
        {
            parts = [.. parts, alert.AfterMs, alert.Route];
        }

        if (own.Alert is { OnRecovery: true })
        {
            parts = [.. parts, true];
        }

        if (own.ReplacesRetries)
        {
            parts = [.. parts, nameof(own.ReplacesRetries)];
        }

        if (own.Lane is { } lane)
        {
            parts = [.. parts, nameof(own.Lane), lane.Concurrency, lane.GapMs];
        }

        var text = string.Join('\0', parts.Select(static part => Convert.ToString(part, CultureInfo.InvariantCulture)));
        return XxHash64.HashToUInt64(
            [.. Encoding.UTF8.GetBytes(text), 0, .. SearchMapper.TagsOf(own.Tags).Bytes, 0, .. own.Meta.Span]);
    }

    private ScheduleTiming ApplyTo(ScheduleTiming old) => Fill(old with { }, values.Timing);

    /// <summary>If the patch sets another kind of timing, only the fields that all kinds share remain.</summary>
    private ScheduleTiming WithoutOtherKind(ScheduleTiming old) =>
        KindOf(ApplyTo(Blank.Timing)) is var kind && (kind == ScheduleFields.None || kind == KindOf(old)) ? old : new()
        {
            TimeZone = old.TimeZone,
            StartMs = old.StartMs,
            EndMs = old.EndMs,
            Count = old.Count,
            ExcludeDates = old.ExcludeDates,
        };

    private static ScheduleFields KindOf(ScheduleTiming timing) => timing switch
    {
        { Cron: not null } => ScheduleFields.Cron,
        { EveryMs: not null } => ScheduleFields.EveryMs,
        { Interval: not null } => ScheduleFields.Interval,
        { Dates.IsDefaultOrEmpty: false } => ScheduleFields.Dates,
        _ => ScheduleFields.None,
    };

    /// <summary>Sets the patched properties in a copy that was just made. A flag has its property's name.</summary>
    private T Fill<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicProperties)] T>(T copy, T given)
        where T : class
    {
        foreach (var property in typeof(T).GetProperties())
        {
            if (Enum.TryParse<ScheduleFields>(property.Name, out var field) && fields.HasFlag(field))
            {
                property.SetValue(copy, property.GetValue(given));
            }
        }

        return copy;
    }
}
