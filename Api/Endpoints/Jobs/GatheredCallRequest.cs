using System.Security.Cryptography;
using System.Text;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints.Jobs;

/// <summary>One call of a gathering. Set either <c>create</c> or <c>cancel</c>.</summary>
internal sealed class GatheredCallRequest
{
    /// <summary>The job to create.</summary>
    public JobSpecRequest? Create { get; set; }

    /// <summary>The id of the job to cancel.</summary>
    [Name]
    public string? Cancel { get; set; }

    /// <summary>The <c>Idempotency-Key</c> of this call. Default: one made of that header and the call's position.
    /// </summary>
    [MaxLength(Limits.IdempotencyKeyCharsMax)]
    public string? IdempotencyKey { get; set; }

    /// <summary>The W3C trace of this call.</summary>
    public string? Traceparent { get; set; }

    /// <summary>The W3C state of that trace.</summary>
    public string? Tracestate { get; set; }

    /// <summary>Explains why the job is invalid. It is null for a valid job and for a cancel.</summary>
    internal ErrorReply? Refusal { get; set; }

    /// <summary>Converts the call, and returns why it is invalid, or null.</summary>
    /// <remarks>The trace of the request is no default, because it may be that of another caller.</remarks>
    public ErrorReply? Check(string? requestKey, int index, long nowMs, bool keepsLimits, out JobCall call)
    {
        var options = new RequestOptions
        {
            IdempotencyKey = IdempotencyKey ?? (requestKey is null ? null : KeyOf(requestKey, index)),
            TraceParent = Traceparent,
            TraceState = Traceparent is null ? null : Tracestate,
        };
        JobSpec? job = null;
        var refusal = RequestRules.Check(options)
            ?? Refusal
            ?? Create?.Check(pathId: null, nowMs, out job, keepsLimits);
        call = new JobCall(job, Cancel, options);
        return refusal;
    }

    /// <summary>The hash keeps the result within the length of a key.</summary>
    private static string KeyOf(string requestKey, int index) =>
        $"{Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(requestKey)))}/{index}";
}
