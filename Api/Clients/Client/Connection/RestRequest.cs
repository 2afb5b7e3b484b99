using System.Diagnostics;

namespace TimeMachine.Client;

/// <summary>A request of the REST interface.</summary>
/// <param name="Method">The HTTP method.</param>
/// <param name="Path">The percent-encoded path and query, starting with a slash. See <see cref="RestPath"/>.</param>
/// <param name="Json">The body; null for none.</param>
public sealed record RestRequest(HttpMethod Method, string Path, string? Json = null)
{
    /// <summary>Preconditions and other headers.</summary>
    public ChangeOptions? Options { get; init; }

    /// <summary>How much longer than <see cref="TimeMachineOptions.TryTimeout"/> a node may need.</summary>
    public TimeSpan ExtraTime { get; init; }

    /// <summary>Set it to false for operations that ignore idempotency keys, such as creating an API key. The request
    /// is then repeated only if it certainly had no effect.</summary>
    public bool IsRepeatable { get; init; } = true;

    /// <summary>Whether a node may cancel a few jobs without storing the bulk operation. After a try that may have
    /// taken effect, the operation is stored, so that its idempotency key prevents a second effect.</summary>
    public bool MayBeDirect { get; init; }

    /// <summary>Whether an earlier try may have taken effect.</summary>
    internal bool IsUncertainRepeat { get; init; }

    /// <summary>Finds an error inside a successful response, such as a refused job of a batch. Its second
    /// argument is whether an earlier try may have taken effect.</summary>
    internal Func<RestResponse, bool, RequestError?>? FindError { get; init; }

    /// <summary>Whether the request is kept out of the application's traces. Otherwise each pull would be one.
    /// </summary>
    internal bool IsUntraced { get; init; }

    /// <summary>Replaces the client's time for one try.</summary>
    internal TimeSpan? TryTimeout { get; init; }

    /// <summary>Whether the request is repeated after E010, once the application's declared routes exist.</summary>
    internal bool NeedsRoute { get; init; }

    /// <summary>Whether the request sets a timer, and so may replace a retrying job.</summary>
    internal bool IsSet { get; init; }

    /// <summary>Whether a pull offers receipts, or an extend is one.</summary>
    internal bool UsesReceipts { get; init; }

    /// <summary>The user of a mapped console who makes the change.</summary>
    internal string? User { get; init; }

    /// <summary>The version of the worker that sends a pull or an extend.</summary>
    internal string? WorkerVersion { get; init; }

    /// <summary>Whether a watch comes from a worker that has no room for a job.</summary>
    internal bool IsOfBusyWorker { get; init; }

    /// <summary>Whether the body of the response gets the usual time limit anew, once its headers have come.</summary>
    internal bool HasLargeResponse { get; init; }

    /// <summary>Whether each node gets one try, whatever <see cref="TimeMachineOptions.RetryFor"/> is. A person who
    /// waits for the response should see an outage at once.</summary>
    internal bool TriesEachNodeOnce { get; init; }

    /// <summary>Whether the response has its <see cref="RestResponse.Date"/>. Other calls need not parse it.</summary>
    internal bool KeepsDate { get; init; }

    /// <summary>The media type that the response should have.</summary>
    internal string Accept { get; init; } = "application/json";

    internal KeyUse KeyUse { get; init; }

    internal bool IsChange => Method != HttpMethod.Get;

    /// <summary>The single job or schedule of a request that may be gathered; otherwise null.</summary>
    internal JobTarget? Target { get; init; }

    /// <summary>Reads the body of a successful response while it arrives.</summary>
    internal Func<HttpContent, CancellationToken, Task>? ReadBody { get; init; }

    /// <summary>If it is set, the request asks for <see cref="Leaders.Header"/>, and this gets the value.</summary>
    internal Action<string>? OnLeads { get; init; }

    /// <summary>If it is set, it makes each try in place of HTTP, and gets the request and its idempotency key. So the
    /// calls of grains have the same rules for repeats.</summary>
    internal Func<RestRequest, string?, Task<(RestResponse? Response, RequestError? Error)>>? Send { get; init; }

    /// <summary>The trace of the options, or else that of the current activity.</summary>
    internal (string? Parent, string? State) Trace
    {
        get
        {
            var current = Activity.Current is { IdFormat: ActivityIdFormat.W3C } activity ? activity : null;
            var state = Options?.TraceParent is null ? current?.TraceStateString : Options.TraceState;

            // The state comes from the application's own caller, and must not make the request fail.
            if (state.AsSpan().ContainsAnyExceptInRange(' ', '~'))
            {
                state = null;
            }

            return (Options?.TraceParent ?? current?.Id, state);
        }
    }
}

/// <summary>Says whether a change is sent with an idempotency key.</summary>
internal enum KeyUse
{
    Always,

    /// <summary>The call fails at once if the job has no room for the key.</summary>
    IfRoom,

    Never,
}

/// <summary>Optional conditions and headers of a change.</summary>
public sealed record ChangeOptions
{
    /// <summary>Makes the change only if the job or route has this version. Otherwise it fails with E004.</summary>
    public long? IfVersion { get; init; }

    /// <summary>Makes the change only if the job or route does not exist. Otherwise it fails with E004.</summary>
    public bool IfAbsent { get; init; }

    /// <summary>1 to 256 ASCII characters. By default, each call gets a random key. Set one if your own code repeats
    /// the call within a minute.</summary>
    public string? IdempotencyKey { get; init; }

    /// <summary>The W3C trace that the job's webhook continues. By default, that of the current activity.</summary>
    public string? TraceParent { get; init; }

    /// <summary>The W3C <c>tracestate</c> that belongs to <see cref="TraceParent"/>, if that is set.</summary>
    public string? TraceState { get; init; }
}
