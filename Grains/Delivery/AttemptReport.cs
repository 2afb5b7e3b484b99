using System.Diagnostics;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.Triggering;
using TimeMachine.Grains.Delivery.Http;
using TimeMachine.Grains.Hosting;

namespace TimeMachine.Grains.Delivery;

/// <summary>Measures one attempt, and reports its result to the node and to its span.</summary>
internal sealed class AttemptReport
{
    private const int TooManyRequests = 429;

    /// <summary>How long an outcome waits for a body that it keeps. It then takes the part that has arrived.</summary>
    private static readonly TimeSpan BodyWaitMax = TimeSpan.FromSeconds(1);
    private readonly SendRequest _attempt;
    private readonly IAttemptLink _link;
    private readonly TimeProvider _time;
    private Activity? _span;
    private long _begun;
    private bool _mayBeWritten;
    private bool _isEnded;
    private bool _isOpen;

    public AttemptReport(in SendRequest attempt, IAttemptLink link, TimeProvider time) =>
        (_attempt, _link, _time) = (attempt, link, time);

    public ref readonly SendRequest Attempt => ref _attempt;

    public IAttemptLink Link => _link;

    /// <summary>The value of <c>traceparent</c>; empty for none.</summary>
    public string TraceHeader => NodeTracing.HeaderOf(_span, _attempt.Content.Trace);

    /// <summary>The time left of the route's timeout, which starts when the write is allowed.</summary>
    public TimeSpan Left
    {
        get
        {
            var left = TimeSpan.FromMilliseconds(_attempt.Route.TimeoutMs) - _time.GetElapsedTime(_begun);
            return left > TimeSpan.Zero ? left : TimeSpan.Zero;
        }
    }

    private int DurationMs => (int)Math.Min(int.MaxValue, _time.GetElapsedTime(_begun).TotalMilliseconds);

    /// <summary>Starts the clock and the span. Must run in the async flow that makes the attempt.</summary>
    public void Start() => (_span, _begun) = (NodeTracing.Begin(_attempt), _time.GetTimestamp());

    /// <summary>Asks the node for permission to write. If it is granted, the route's timeout starts.</summary>
    /// <returns>False if the request must not be written; it then does not count as an attempt.</returns>
    public async Task<bool> MayWriteAsync()
    {
        _mayBeWritten = await _link.MayWriteAsync().ConfigureAwait(false);
        if (_mayBeWritten)
        {
            _begun = _time.GetTimestamp();
        }
        else
        {
            _isEnded = true;
            NodeTracing.Drop(_span);
        }

        return _mayBeWritten;
    }

    public void EndUnconnected(in ConnectResult result) => End(result.IsFinal
        ? new AttemptResult(AttemptVerdict.Never, result.Error, DurationMs) { WroteNothing = true }
        : AttemptResult.NotConnected(DurationMs, result.Error));

    /// <summary>Ends an unwritten attempt: the idle connection was closed, the address rules changed, or the node lacks
    /// a file descriptor.</summary>
    public void EndNotSent()
    {
        _isEnded = true;
        NodeTracing.Drop(_span);
        _link.OnEnded(AttemptResult.NotSent(DurationMs));
    }

    /// <summary>Ends an attempt that was written but got no response.</summary>
    public void EndLost(AttemptError error) => End(AttemptResult.Lost(error, DurationMs));

    /// <summary>Returns whether the body of a response with this status must be reported.</summary>
    public bool KeepsResponse(int status) =>
        _attempt.Route.KeepsResponses && StatusVerdict.Of(status) != AttemptVerdict.Done;

    /// <summary>Waits a short time for a body, because a stalled one must not delay a retry or a hold.</summary>
    public Task WaitForBodyAsync(Task reading) => reading.WaitAsync(BodyWaitMax, _time);

    /// <summary>Ends an attempt with the status of its response. If <paramref name="isOpen"/>, the rest of the response
    /// is still unread, and <see cref="Close"/> must follow.</summary>
    public void EndByStatus(int status, string retryAfter, bool isOpen, string? body = null)
    {
        var verdict = StatusVerdict.Of(status);
        var askedMs = RetryAfter.Read(retryAfter, _time.GetUtcNow());
        // A 429 without a usable Retry-After also asks for a pause, and must not count as a failure of the job.
        if (status == TooManyRequests)
        {
            askedMs = Math.Max(1, askedMs);
        }

        var result = verdict == AttemptVerdict.Done
            ? AttemptResult.Done((ushort)status, DurationMs)
            : AttemptResult.Refused(verdict, (ushort)status, DurationMs, askedMs);
        _isOpen = isOpen;
        End(result with { IsResponseOpen = isOpen, Message = body });
    }

    /// <summary>Reports that the response has ended or its connection is closed.</summary>
    public void Close()
    {
        _isOpen = false;
        _link.OnClosed();
    }

    /// <summary>Ends an attempt, if it is still open, after an exception in the sender.</summary>
    public void EndByFault()
    {
        if (_isOpen)
        {
            Close();
        }
        else if (!_isEnded && _mayBeWritten)
        {
            EndLost(AttemptError.Broken);
        }
        else if (!_isEnded)
        {
            EndUnconnected(new ConnectResult(null, AttemptError.Connect));
        }
    }

    private void End(in AttemptResult result)
    {
        _isEnded = true;
        NodeTracing.End(_span, result);
        _link.OnEnded(result with { TraceId = NodeTracing.TraceIdOf(_span, _attempt.Content.Trace) });
    }
}
