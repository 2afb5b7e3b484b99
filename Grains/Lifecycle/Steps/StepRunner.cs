using Microsoft.Extensions.Logging;

namespace TimeMachine.Grains.Lifecycle;

/// <summary>Opens a list of steps one after the other, and closes them in reverse order. One caller opens and closes,
/// and awaits each call before the next one.</summary>
/// <remarks>Each step runs on the thread pool, so that a step that blocks its thread cannot block the stop.</remarks>
public sealed partial class StepRunner
{
    private readonly IReadOnlyList<NodeStep> _steps;
    private readonly NodeParts _parts;
    private readonly TimeProvider _time;
    private readonly ILogger _log;
    private readonly Lock _gate = new();

    /// <summary>The steps that have begun to open and are not closed, in the order of the list.</summary>
    private readonly List<BegunStep> _begun = [];
    private volatile bool _hasCloseFailed;

    /// <exception cref="ArgumentException">Two steps have the same name, or a step needs one that is not above it.
    /// </exception>
    public StepRunner(IReadOnlyList<NodeStep> steps, NodeParts parts, TimeProvider time, ILogger log)
    {
        ArgumentNullException.ThrowIfNull(steps);
        CheckNeeds(steps);
        _steps = steps;
        _parts = parts;
        _time = time;
        _log = log;
    }

    /// <summary>Whether a step has failed to close in time since the last <see cref="OpenAsync"/>. Thread-safe.
    /// </summary>
    public bool HasCloseFailed => _hasCloseFailed;

    /// <summary>Opens the steps that have not begun. It ends at the first error, and the caller must then close.
    /// </summary>
    /// <exception cref="OperationCanceledException">The token was canceled.</exception>
    public async Task OpenAsync(CancellationToken token)
    {
        _hasCloseFailed = false;
        while (BeginNext(token) is { } next)
        {
            await next.Opening.WaitAsync(token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
#pragma warning disable VSTHRD003 // The step runs on the thread pool, and the wait has a time limit.
            if (!next.Opening.IsCompleted && !await EndsInTimeAsync(next.Opening, next))
#pragma warning restore VSTHRD003
            {
                throw new OperationCanceledException(token);
            }

            await next.Opening.WaitAsync(CancellationToken.None);
            LogOpened(_log, next.Step.Name);
        }
    }

    /// <summary>Closes all steps that have begun. It logs errors, and throws none.</summary>
    /// <param name="hurry">Asks the steps to end their waits.</param>
    public Task CloseAsync(CancellationToken hurry) => CloseBackToAsync(_steps[0].Name, hurry);

    /// <summary>Like <see cref="CloseAsync"/>, but leaves the steps above the named one open.</summary>
    public async Task CloseBackToAsync(string name, CancellationToken hurry)
    {
        var keptCount = _steps.Index().Single(step => step.Item.Name == name).Index;
        while (_begun.Count > keptCount)
        {
            var last = _begun[^1];
            await CloseStepAsync(last, hurry);
            lock (_gate)
            {
                _begun.Remove(last);
            }

            last.Closed.SetResult();
        }
    }

    /// <summary>Returns at once if the step has not begun. Thread-safe.</summary>
    public Task WaitUntilClosedAsync(string name)
    {
        lock (_gate)
        {
            return _begun.Find(begun => begun.Step.Name == name)?.Closed.Task ?? Task.CompletedTask;
        }
    }

    private static void CheckNeeds(IReadOnlyList<NodeStep> steps)
    {
        var above = new HashSet<string>();
        foreach (var step in steps)
        {
            if (step.Needs.FirstOrDefault(need => !above.Contains(need)) is { } missing)
            {
                throw new ArgumentException($"The step '{step.Name}' needs '{missing}' above it.", nameof(steps));
            }

            if (!above.Add(step.Name))
            {
                throw new ArgumentException($"Two steps have the name '{step.Name}'.", nameof(steps));
            }
        }
    }

    /// <returns>Null if all steps have begun.</returns>
    private BegunStep? BeginNext(CancellationToken token)
    {
        lock (_gate)
        {
            if (_begun.Count == _steps.Count)
            {
                return null;
            }

            token.ThrowIfCancellationRequested();
            var step = _steps[_begun.Count];
            _begun.Add(new BegunStep(step, Task.Run(() => step.Open(_parts, token), CancellationToken.None)));
            return _begun[^1];
        }
    }

    private async Task CloseStepAsync(BegunStep begun, CancellationToken hurry)
    {
        // A step that is given up still closes when its opening ends.
        var step = begun.Step;
        var closing = begun.Opening
            .ContinueWith(_ => step.Close(_parts, hurry), CancellationToken.None, default, TaskScheduler.Default)
            .Unwrap();
        if (!await EndsInTimeAsync(closing, begun))
        {
            _hasCloseFailed = true;
            LogOverdue(_log, step.Name, step.CloseMax.TotalSeconds);
            return;
        }

        try
        {
            await closing;
            LogClosed(_log, step.Name);
        }
        catch (Exception error)
        {
            _hasCloseFailed = true;
            LogNotClosed(_log, error, step.Name);
        }
    }

    /// <summary>A canceled opening and the close that follows it share the step's time limit.</summary>
    private async Task<bool> EndsInTimeAsync(Task work, BegunStep begun)
    {
        begun.StoppingSince ??= _time.GetTimestamp();
        var left = begun.Step.CloseMax - _time.GetElapsedTime(begun.StoppingSince.Value);
        if (left > TimeSpan.Zero)
        {
            await work.WaitAsync(left, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return work.IsCompleted;
    }

    [LoggerMessage(LogLevel.Debug, "The step '{Step}' is open.")]
    private static partial void LogOpened(ILogger log, string step);

    [LoggerMessage(LogLevel.Debug, "The step '{Step}' is closed.")]
    private static partial void LogClosed(ILogger log, string step);

    [LoggerMessage(LogLevel.Error, "The step '{Step}' failed to close. The stop continues.")]
    private static partial void LogNotClosed(ILogger log, Exception error, string step);

    [LoggerMessage(LogLevel.Error, "The step '{Step}' has not closed within {Seconds} s. The stop continues.")]
    private static partial void LogOverdue(ILogger log, string step, double seconds);

    private sealed record BegunStep(NodeStep Step, Task Opening)
    {
        public TaskCompletionSource Closed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        /// <summary>The timestamp at which the runner began to wait for the step's end.</summary>
        public long? StoppingSince { get; set; }
    }
}
