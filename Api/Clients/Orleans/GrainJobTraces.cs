using System.Diagnostics;

namespace TimeMachine.Orleans;

/// <summary>Continues a job's trace in its grain, even if the application does not trace its grain calls.</summary>
internal sealed class GrainJobTraces : IIncomingGrainCallFilter
{
    private static readonly ActivitySource Traces = new(JobWorker.TelemetryName);

    public Task Invoke(IIncomingGrainCallContext context) =>
        Traces.HasListeners()
        && GrainJobAttempt.Of(context) is { } attempt
        && ActivityContext.TryParse(attempt.TraceParent, attempt.TraceState, isRemote: true, out var parent)
        && Activity.Current?.TraceId != parent.TraceId
            ? InvokeInTraceAsync(context, parent)
            : context.Invoke();

    private static async Task InvokeInTraceAsync(IIncomingGrainCallContext context, ActivityContext parent)
    {
        using var span = Traces.StartActivity(context.MethodName, ActivityKind.Server, parent);
        span?.SetTag("timemachine.grain", context.TargetId.ToString());

        // The grain's code must stay in its context.
        await context.Invoke().ConfigureAwait(true);
    }
}
