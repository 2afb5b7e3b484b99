namespace TimeMachine.Grains.Failures;

/// <summary>Ends the process after an error that no code handles. .NET does that for threads, but not for tasks.
/// </summary>
public static class FatalErrors
{
    /// <summary>The cause and the remedy of an <see cref="OutOfMemoryException"/>.</summary>
    public const string OutOfMemory =
        "The node is out of memory, or cannot start a thread. Give it more memory, or set Node:MemoryLimitMib to the "
        + "memory that it may really use. Check its limits of threads and file descriptors too.";

    /// <summary>Writes the reason to the standard error, and aborts the process.</summary>
    public static void End(Exception error) => Environment.FailFast($"The node ends: {Describe(error)}", error);

    /// <summary>Lets a task run that no caller awaits. If it fails or is canceled, the process ends.</summary>
    /// <param name="task">The task.</param>
    /// <param name="ending">Once it is canceled, the task may end in any way.</param>
    public static void EndProcessOnFailure(this Task task, CancellationToken ending = default) =>
        Watch(task, End, ending);

    /// <summary>Returns the message of an error, with a remedy if one is known.</summary>
    internal static string Describe(Exception error) =>
        error.GetBaseException() is OutOfMemoryException ? OutOfMemory : error.Message;

    /// <summary>Like <see cref="EndProcessOnFailure"/>, but passes the error to <paramref name="fail"/>.</summary>
    public static void Watch(Task task, Action<Exception> fail, CancellationToken ending) =>
        task.ContinueWith(
            ended =>
            {
                var error = ended.Exception?.InnerException ?? new TaskCanceledException(ended);
                if (!ending.IsCancellationRequested)
                {
                    fail(error);
                }
            },
            CancellationToken.None,
            TaskContinuationOptions.NotOnRanToCompletion | TaskContinuationOptions.ExecuteSynchronously,
            TaskScheduler.Default).Ignore();
}
