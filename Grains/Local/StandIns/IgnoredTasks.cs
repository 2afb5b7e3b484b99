namespace Orleans;

/// <summary>Marks a task whose result is not needed.</summary>
public static class IgnoredTasks
{
    /// <summary>Observes the task's error, so that the runtime does not report it.</summary>
    public static void Ignore(this Task task) => _ = task.ContinueWith(
        static failed => failed.Exception,
        CancellationToken.None,
        TaskContinuationOptions.OnlyOnFaulted | TaskContinuationOptions.ExecuteSynchronously,
        TaskScheduler.Default);
}
