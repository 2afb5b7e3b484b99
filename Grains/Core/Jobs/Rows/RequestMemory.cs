using System.Runtime.InteropServices;
using TimeMachine.Core.Encoding;

namespace TimeMachine.Core.Jobs;

/// <summary>A request that changed a job, and the answer for its repeats. The time is the log clock's.</summary>
internal readonly record struct RememberedRequest(RequestId Id, MonoMs Time, JobAnswer Answer);

/// <summary>A high-water mark: any request of this process up to this sequence number may be a repeat.</summary>
internal readonly record struct ForgottenRequests(ulong Process, ulong Sequence, MonoMs Time);

/// <summary>The requests that a job remembers, so that a repeat gets the first answer and has no effect.</summary>
/// <remarks>Requests with a client's idempotency key stay for at least a minute. Requests with an id that a node drew
/// stay while its router may repeat them. The oldest of these are dropped first, so a job can be changed any number of
/// times. They leave a high-water mark, so that a later repeat is refused as unknown.</remarks>
internal readonly record struct RequestMemory
{
    private const int StoredMax = 2_048;

    /// <summary>The most processes with a mark. The oldest mark is dropped first.</summary>
    private const int MarksMax = 64;

    private const int UsualRequestBytes = 48;

    /// <summary>Holds the stored form, which most commands only copy. It is empty if there are no requests.</summary>
    private readonly ReadOnlyMemory<byte> _bytes;

    private RequestMemory(ReadOnlyMemory<byte> bytes) => _bytes = bytes;

    public static RequestMemory Empty => default;

    /// <summary>Decodes the requests, oldest first.</summary>
    public List<RememberedRequest> Requests => Decode().Requests;

    private ReadOnlySpan<byte> Bytes => _bytes.IsEmpty ? [0, 0] : _bytes.Span;

    /// <summary>Returns a memory of these requests, oldest first, that has forgotten none.</summary>
    public static RequestMemory Of(ReadOnlySpan<RememberedRequest> requests) => Encode(requests, []);

    /// <summary>Returns the first answer to a request, or null if the request is new. Returns a refusal if its key came
    /// with other content, or if it may have been answered and forgotten.</summary>
    public JobAnswer? AnswerTo(RequestId id)
    {
        var reader = new ByteReader(Bytes);
        for (var count = reader.VarInt(); count > 0; count--)
        {
            var request = ReadRequest(ref reader);
            if (request.Id == id)
            {
                return request.Answer;
            }

            if (request.Id.Contradicts(id))
            {
                return new JobAnswer(ErrorCode.KeyReused);
            }
        }

        return id.IsDrawn && MayBeForgotten(id, ref reader) ? new JobAnswer(ErrorCode.OutcomeUnknown) : null;
    }

    /// <summary>Returns whether it holds the maximum number of requests with a client's key.</summary>
    public bool IsFull(MonoMs now, JobOptions options, int reserve)
    {
        if (new ByteReader(Bytes).VarInt() < options.RequestsMax + reserve)
        {
            return false;
        }

        var (requests, named, kept) = (Requests, 0, 0);
        for (var i = requests.Count - 1; i >= 0; i--)
        {
            if (!requests[i].Id.IsDrawn)
            {
                kept += IsKept(requests[i], named++, now, options) ? 1 : 0;
            }
        }

        return kept >= options.RequestsMax + reserve;
    }

    /// <summary>Adds a request, and drops old ones.</summary>
    public RequestMemory With(RequestId id, MonoMs now, JobAnswer answer, JobOptions options) =>
        _bytes.IsEmpty && id != RequestId.None
            ? Of([new RememberedRequest(id, now, answer)])
            : PruneAndAdd(id, now, answer, options);

    private RequestMemory PruneAndAdd(RequestId id, MonoMs now, JobAnswer answer, JobOptions options)
    {
        var (requests, marks) = Decode();
        var kept = new List<RememberedRequest>(requests.Count + 1);
        marks.RemoveAll(mark => now - mark.Time > options.MarkAgeMs);
        var (named, drawn) = (0, 0);
        for (var i = requests.Count - 1; i >= 0; i--)
        {
            var request = requests[i];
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
        return Encode(CollectionsMarshal.AsSpan(kept), CollectionsMarshal.AsSpan(marks));
    }

    /// <summary>Converts the memory for a vnode with another log clock. All requests count as new.</summary>
    public RequestMemory At(MonoMs now, JobOptions options)
    {
        var countMax = options.RequestsMax + JobOptions.CancelsReserve + options.DrawnMax;
        var (requests, marks) = Decode();
        requests.RemoveRange(0, Math.Max(0, requests.Count - countMax));
        return Encode(
            [.. requests.ConvertAll(request => request with { Time = now })],
            [.. marks.ConvertAll(mark => mark with { Time = now })]);
    }

    public void Write(ByteWriter writer) => writer.Raw(Bytes);

    /// <summary>Checks the stored form. <paramref name="value"/> must be the reader's bytes, and the result is a slice
    /// of them.</summary>
    public static RequestMemory Read(ReadOnlyMemory<byte> value, ref ByteReader reader)
    {
        var start = reader.Position;
        var requestCount = reader.VarInt(StoredMax);
        for (var i = 0; i < requestCount && !reader.Failed; i++)
        {
            ReadRequest(ref reader);
        }

        var markCount = reader.VarInt(MarksMax);
        for (var i = 0; i < markCount && !reader.Failed; i++)
        {
            ReadMark(ref reader);
        }

        return requestCount + markCount == 0 || reader.Failed ? Empty : new(value[start..reader.Position]);
    }

    private static RememberedRequest ReadRequest(ref ByteReader reader) =>
        new(new RequestId(reader.U128()), new MonoMs(reader.VarI64()), JobAnswer.ReadKept(ref reader));

    private static ForgottenRequests ReadMark(ref ByteReader reader) =>
        new(reader.U64(), reader.VarU64(), new MonoMs(reader.VarI64()));

    private static RequestMemory Encode(ReadOnlySpan<RememberedRequest> requests, ReadOnlySpan<ForgottenRequests> marks)
    {
        if (requests.IsEmpty && marks.IsEmpty)
        {
            return Empty;
        }

        var writer = new ByteWriter(UsualRequestBytes * (requests.Length + marks.Length));
        writer.VarInt(requests.Length);
        foreach (ref readonly var request in requests)
        {
            writer.U128(request.Id.Value);
            writer.VarI64(request.Time.Value);
            request.Answer.WriteKept(writer);
        }

        writer.VarInt(marks.Length);
        foreach (var mark in marks)
        {
            writer.U64(mark.Process);
            writer.VarU64(mark.Sequence);
            writer.VarI64(mark.Time.Value);
        }

        return new RequestMemory(writer.WrittenMemory);
    }

    private (List<RememberedRequest> Requests, List<ForgottenRequests> Marks) Decode()
    {
        var reader = new ByteReader(Bytes);
        var requestCount = reader.VarInt();
        var (requests, marks) = (new List<RememberedRequest>(requestCount), new List<ForgottenRequests>());
        while (requests.Count < requestCount)
        {
            requests.Add(ReadRequest(ref reader));
        }

        for (var count = reader.VarInt(); count > 0; count--)
        {
            marks.Add(ReadMark(ref reader));
        }

        return (requests, marks);
    }

    /// <summary>Searches the marks. <paramref name="reader"/> must be just past the requests.</summary>
    private static bool MayBeForgotten(RequestId id, ref ByteReader reader)
    {
        for (var count = reader.VarInt(); count > 0; count--)
        {
            var mark = ReadMark(ref reader);
            if (mark.Process == id.Process)
            {
                return id.Sequence <= mark.Sequence;
            }
        }

        return false;
    }

    /// <summary>A client's key is dropped if it is old and enough newer ones exist. For a drawn id, either is
    /// enough.</summary>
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
