using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs.Commands;

/// <summary>Creates or replaces a job in any state. An attempt with this content or a newer one follows, and never
/// during another attempt of the id.</summary>
/// <remarks>See docs/adr/0048-debounce.md.</remarks>
public sealed record DebounceJob : WriteJob
{
    public override JobCommandKind Kind => JobCommandKind.Debounce;

    /// <summary>The job is due at most this long after the first request that is still unsent, in ms; null for no
    /// limit.</summary>
    public long? WaitMaxMs { get; init; }

    internal static DebounceJob? Read(in CommandHead head, ReadOnlyMemory<byte> payload, ref ByteReader reader) =>
        Read<DebounceJob>(head, payload, ref reader) is { } command
            ? command with { WaitMaxMs = ReadWaitMax(ref reader) }
            : null;

    internal static long? ReadWaitMax(ref ByteReader reader)
    {
        var waitMaxMs = reader.VarI64();
        if (waitMaxMs is < -1 or > JobRow.TimeMsMax)
        {
            reader.Fail();
        }

        return waitMaxMs < 0 ? null : waitMaxMs;
    }

    internal static void WriteWaitMax(ByteWriter writer, long? waitMaxMs) => writer.VarI64(waitMaxMs ?? -1);

    private protected override void WriteFields(ByteWriter writer)
    {
        base.WriteFields(writer);
        WriteWaitMax(writer, WaitMaxMs);
    }

    internal override JobAnswer Apply(ApplyContext vnode)
    {
        var old = vnode.Jobs.Find(Key);
        if (old is not null && IsRepeat(vnode, old, out var repeated))
        {
            return repeated;
        }

        if (CheckVersion(vnode, old) is { } mismatch)
        {
            return mismatch;
        }

        var isSuccessor = old is not null && (Debouncing.IsUnderWay(vnode, Key, old) || LeavesWork(vnode, old));
        return isSuccessor ? Succeed(vnode, old!) : Replace(vnode, old);
    }

    /// <summary>Returns whether the request replaces only the successor, so that the begun version continues.</summary>
    private bool LeavesWork(ApplyContext vnode, JobRow old) =>
        old is { State: JobState.Retrying, Successor: { } earlier }
        && old.Route == Content.Route
        && !Debouncing.TakesOver(vnode, old, RowAfter(vnode, earlier.Debounce));

    private JobAnswer Replace(ApplyContext vnode, JobRow? old)
    {
        if (CheckLimits(vnode, old) is { } refused)
        {
            return refused;
        }

        var unsent = old is { State: JobState.Scheduled } ? old.Debounce : null;
        unsent = old?.Successor?.Debounce?.WithWaitOf(unsent) ?? unsent;
        var next = Debouncing.WithPinCountOf(old, RowAfter(vnode, unsent));
        var answer = NewVersion(vnode, old, next.TriggerTime);
        Debouncing.Replace(vnode, Key, old, next with { Requests = RememberNewest(vnode, old, answer) });
        return answer;
    }

    private JobAnswer Succeed(ApplyContext vnode, JobRow old)
    {
        // The counts and fences of routes do not know successors.
        if (old.Route != Content.Route)
        {
            return vnode.Refused(ErrorCode.TooLate, Key, old);
        }

        if (CheckLimits(vnode, old.Successor ?? old with { Content = JobContent.None }) is { } refused)
        {
            return refused;
        }

        var successor = RowAfter(vnode, old.Successor?.Debounce);
        var answer = NewVersion(vnode, old, successor.TriggerTime);
        answer = answer with { EarlierAttempts = vnode.Jobs.AttemptsOf(Key, old) };
        if (!vnode.Rules.AreBefore04)
        {
            answer = answer.AsSuccessor();
        }

        vnode.Jobs.Put(Key, old, old.WithSuccessor(successor) with { Requests = RememberNewest(vnode, old, answer) });
        return answer;
    }

    /// <summary>Returns the new version. If it replaces unsent requests, its longest wait counts from the first of
    /// them, and their own limits still hold.</summary>
    private JobRow RowAfter(ApplyContext vnode, DebounceState? unsent)
    {
        if (unsent is not null && vnode.IsTakenBack(unsent.UnsentSince))
        {
            unsent = unsent.WaitingSince(Time);
        }

        var since = unsent is { UnsentSince.Value: > 0 } earlier ? earlier.UnsentSince : Time;
        var state = new DebounceState { UnsentSince = since };
        var waitEnd = since + WaitMaxMs;
        if (!vnode.Rules.AreBefore04)
        {
            state = (state with { WaitEnd = waitEnd ?? default }).WithWaitOf(unsent);
            waitEnd = state.WaitEnd == default ? null : state.WaitEnd;
        }

        var triggerTime = waitEnd < TriggerTime ? waitEnd.Value : TriggerTime;
        return RowOf(vnode, triggerTime) with { Content = ContentAt(triggerTime), Debounce = state };
    }

    /// <summary>The longest wait may have ended long ago. The new content must not expire for that.</summary>
    private JobContent ContentAt(UnixMs triggerTime)
    {
        var passedMs = (TriggerTime < Time ? TriggerTime : Time) - triggerTime;
        return Content.ExpireAfterMs > 0 && passedMs > 0
            ? Content with { ExpireAfterMs = Math.Min(Content.ExpireAfterMs + passedMs, JobRow.TimeMsMax) }
            : Content;
    }

    /// <summary>A debounced id is a busy one. So it forgets its oldest idempotency keys instead of refusing requests,
    /// and leaves room for other changes.</summary>
    private RequestMemory RememberNewest(ApplyContext vnode, JobRow? old, in JobAnswer answer)
    {
        var options = vnode.Options;
        var roomCount = options.RequestsMax / 8;
        if (old is null || RequestId.IsDrawn || !old.Requests.IsFull(vnode.Clock.Now, options, -roomCount))
        {
            return Remember(vnode, old, answer);
        }

        var byCount = options with { RequestAgeMs = -1, RequestsNewerMin = options.RequestsMax - roomCount - 1 };
        return old.Requests.With(RequestId, vnode.Clock.Now, answer, byCount);
    }
}
