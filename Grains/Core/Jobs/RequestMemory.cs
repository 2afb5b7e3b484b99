using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>A request that changed a job, with the answer that a repeat of it gets. Times are those of the
/// <see cref="Replication.LogClock"/>.</summary>
internal readonly record struct RememberedRequest(RequestId Id, MonoMs Time, JobAnswer Answer);

/// <summary>
/// Requests of one process that a job has forgotten: whatever comes from it up to this number may be a repeat.
/// </summary>
/// <param name="Process">The process that drew the ids.</param>
/// <param name="Sequence">The highest number that is forgotten.</param>
/// <param name="Time">When that request was applied.</param>
internal readonly record struct ForgottenRequests(ulong Process, ulong Sequence, MonoMs Time);

/// <summary>
/// The requests that a job remembers, so that a repeat is answered and not done twice. Those that a client named are
/// kept for a minute at least. Those that a node drew an id for are kept while its router may repeat them; the oldest
/// go first, so that a job can be changed as often as one likes. Of those a high-water mark stays behind: a repeat
/// that comes even later is recognised, and refused as unknown.
/// </summary>
internal sealed class RequestMemory
{
    /// <summary>The most requests that a stored form may hold.</summary>
    private const int StoredMax = 2_048;

    /// <summary>The most processes that a job keeps a mark of; the oldest mark goes first.</summary>
    private const int MarksMax = 64;

    private RequestMemory(RememberedRequest[] requests, ForgottenRequests[] forgotten) =>
        (Requests, Forgotten) = (requests, forgotten);

    /// <summary>Remembers nothing.</summary>
    public static RequestMemory Empty { get; } = new([], []);

    /// <summary>The requests, oldest first.</summary>
    private RememberedRequest[] Requests { get; }

    private ForgottenRequests[] Forgotten { get; }

    /// <summary>What is known of a request.</summary>
    /// <returns>Its first answer; a refusal if its key came with another content, or if it may have been answered and
    /// forgotten; null if it is new.</returns>
    public JobAnswer? AnswerTo(RequestId id)
    {
        foreach (var request in Requests)
        {
            if (request.Id == id)
            {
                return request.Answer;
            }

            if (request.Id.Contradicts(id))
            {
                return new JobAnswer(ErrorCode.KeyReused);
            }
        }

        return id.IsDrawn && MayBeForgotten(id) ? new JobAnswer(ErrorCode.OutcomeUnknown) : null;
    }

    /// <summary>Whether it holds as many named requests as it may.</summary>
    public bool IsFull(MonoMs now, JobOptions options, int reserve)
    {
        var (named, kept) = (0, 0);
        for (var i = Requests.Length - 1; i >= 0; i--)
        {
            if (!Requests[i].Id.IsDrawn)
            {
                kept += IsKept(Requests[i], named++, now, options) ? 1 : 0;
            }
        }

        return kept >= options.RequestsMax + reserve;
    }

    /// <summary>The memory with one request more, and without those that are old.</summary>
    public RequestMemory With(RequestId id, MonoMs now, JobAnswer answer, JobOptions options) =>
        this == Empty && id != RequestId.None
            ? new RequestMemory([new RememberedRequest(id, now, answer)], [])
            : PruneAndAdd(id, now, answer, options);

    private RequestMemory PruneAndAdd(RequestId id, MonoMs now, JobAnswer answer, JobOptions options)
    {
        var kept = new List<RememberedRequest>(Requests.Length + 1);
        var marks = new List<ForgottenRequests>(Forgotten);
        marks.RemoveAll(mark => now - mark.Time > options.MarkAgeMs);
        var (named, drawn) = (0, 0);
        for (var i = Requests.Length - 1; i >= 0; i--)
        {
            var request = Requests[i];
            var newer = request.Id.IsDrawn ? drawn++ : named++;
            if (IsKept(request, newer, now, options))
            {
                kept.Add(request);
            }
            else if (request.Id.IsDrawn && now - request.Time <= options.MarkAgeMs)
            {
                Mark(marks, request);
            }
        }

        kept.Reverse();
        if (id != RequestId.None)
        {
            kept.Add(new RememberedRequest(id, now, answer));
        }

        marks.RemoveRange(0, Math.Max(0, marks.Count - MarksMax));
        return new RequestMemory([.. kept], [.. marks]);
    }

    /// <summary>The same memory in another vnode, whose clock shows another time: everything counts as new.</summary>
    public RequestMemory At(MonoMs now, JobOptions options)
    {
        var countMax = options.RequestsMax + JobOptions.CancelsReserve + options.DrawnMax;
        var requests = new List<RememberedRequest>(Requests.Length);
        for (var i = Math.Max(0, Requests.Length - countMax); i < Requests.Length; i++)
        {
            requests.Add(Requests[i] with { Time = now });
        }

        var forgotten = new List<ForgottenRequests>(Forgotten.Length);
        foreach (var mark in Forgotten)
        {
            forgotten.Add(mark with { Time = now });
        }

        return requests.Count + forgotten.Count == 0 ? Empty : new RequestMemory([.. requests], [.. forgotten]);
    }

    public void Write(ByteWriter writer)
    {
        writer.VarInt(Requests.Length);
        foreach (var request in Requests)
        {
            writer.U128(request.Id.Value);
            writer.VarI64(request.Time.Value);
            request.Answer.WriteKept(writer);
        }

        writer.VarInt(Forgotten.Length);
        foreach (var mark in Forgotten)
        {
            writer.U64(mark.Process);
            writer.VarU64(mark.Sequence);
            writer.VarI64(mark.Time.Value);
        }
    }

    public static RequestMemory Read(ref ByteReader reader)
    {
        var requests = new RememberedRequest[reader.VarInt(StoredMax)];
        for (var i = 0; i < requests.Length && !reader.Failed; i++)
        {
            requests[i] = new RememberedRequest(
                new RequestId(reader.U128()), new MonoMs(reader.VarI64()), JobAnswer.ReadKept(ref reader));
        }

        var marks = new ForgottenRequests[reader.VarInt(MarksMax)];
        for (var i = 0; i < marks.Length && !reader.Failed; i++)
        {
            marks[i] = new ForgottenRequests(reader.U64(), reader.VarU64(), new MonoMs(reader.VarI64()));
        }

        return requests.Length + marks.Length == 0 ? Empty : new RequestMemory(requests, marks);
    }

    private bool MayBeForgotten(RequestId id)
    {
        foreach (var mark in Forgotten)
        {
            if (mark.Process == id.Process)
            {
                return id.Sequence <= mark.Sequence;
            }
        }

        return false;
    }

    /// <summary>A named request goes only when it is old and enough newer ones exist; a drawn one at either.</summary>
    private static bool IsKept(in RememberedRequest request, int newer, MonoMs now, JobOptions options)
    {
        var ageMs = now - request.Time;
        return request.Id.IsDrawn
            ? ageMs <= options.DrawnAgeMs && newer < options.DrawnMax - 1
            : ageMs <= options.RequestAgeMs || newer < options.RequestsNewerMin;
    }

    private static void Mark(List<ForgottenRequests> marks, in RememberedRequest request)
    {
        var id = request.Id;
        var at = marks.FindIndex(mark => mark.Process == id.Process);
        var known = at < 0 ? default : marks[at];
        if (at >= 0)
        {
            marks.RemoveAt(at);
        }

        marks.Add(new ForgottenRequests(
            id.Process, Math.Max(known.Sequence, id.Sequence), request.Time > known.Time ? request.Time : known.Time));
    }
}
