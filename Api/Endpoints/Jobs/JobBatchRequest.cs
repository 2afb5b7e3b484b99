using System.Collections.Immutable;
using System.Runtime.InteropServices;
using TimeMachine.Api.Http;

namespace TimeMachine.Api.Endpoints.Jobs;

/// <summary>The jobs of a batch. The body is split first, so that an invalid job does not affect the others.</summary>
internal sealed class JobBatchRequest(int count) : IJsonBody<JobBatchRequest>
{
    private readonly JobSpecRequest?[] _jobs = new JobSpecRequest?[count];
    private readonly ErrorReply?[] _refusals = new ErrorReply?[count];

    public static JobBatchRequest? Read(ReadOnlySpan<byte> body, BodyForm form, out ErrorReply? refusal)
    {
        body = StrictJson.WithoutMark(body);
        var places = new List<Range>();
        refusal = (form == BodyForm.Lines ? SplitLines(body, places) : SplitArray(body, places))
            ?? JobRules.CheckCount(places.Count);
        if (refusal is not null)
        {
            return null;
        }

        var batch = new JobBatchRequest(places.Count);
        for (var i = 0; i < places.Count; i++)
        {
            var job = StrictJson.Read(body[places[i]], typeof(JobSpecRequest), out batch._refusals[i]);
            batch._jobs[i] = (JobSpecRequest?)job;
            if (ReferenceEquals(batch._refusals[i], JsonLengths.LongToken))
            {
                refusal = JsonLengths.LongToken;
                return null;
            }
        }

        return batch;
    }

    /// <summary>Converts the jobs, once. At each position, either the job or the refusal is null.</summary>
    public (ImmutableArray<JobSpec?> Jobs, ErrorReply?[] Refusals) Check(long nowMs)
    {
        var jobs = new JobSpec?[_jobs.Length];
        for (var i = 0; i < jobs.Length; i++)
        {
            if (_jobs[i] is { } request)
            {
                _refusals[i] = request.Check(pathId: null, nowMs, out var job);
                (jobs[i], _jobs[i]) = (_refusals[i] is null ? job : null, null);
            }
        }

        return (ImmutableCollectionsMarshal.AsImmutableArray(jobs), _refusals);
    }

    private static ErrorReply? SplitLines(ReadOnlySpan<byte> body, List<Range> places)
    {
        for (var lines = body.Split((byte)'\n'); places.Count <= Limits.BatchJobsMax && lines.MoveNext();)
        {
            if (!body[lines.Current].Trim(" \t\r"u8).IsEmpty)
            {
                places.Add(lines.Current);
            }
        }

        return null;
    }

    private static ErrorReply? SplitArray(ReadOnlySpan<byte> body, List<Range> places)
    {
        if (StrictJson.CheckEncoding(body) is { } refusal)
        {
            return refusal;
        }

        try
        {
            // Depth is checked for each job later.
            var reader = new Utf8JsonReader(body, new JsonReaderOptions { MaxDepth = Limits.BatchBytesMax });
            if (reader.Read() && reader.TokenType != JsonTokenType.StartArray)
            {
                return InvalidField.Because("body", "must be a JSON array of jobs");
            }

            // The reader throws if anything follows the array.
            while (places.Count <= Limits.BatchJobsMax && reader.Read())
            {
                if (reader.TokenType != JsonTokenType.EndArray)
                {
                    var start = (int)reader.TokenStartIndex;
                    reader.Skip();
                    places.Add(start..(int)reader.BytesConsumed);
                }
            }

            return null;
        }
        catch (JsonException error)
        {
            return StrictJson.Malformed(body, error);
        }
    }
}
