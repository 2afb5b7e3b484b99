namespace TimeMachine.EntityFrameworkCore;

/// <summary>Runs the relay without the ambient state of its caller.</summary>
/// <remarks>A new context joins the caller's <c>TransactionScope</c>, and would read entries that may still be rolled
/// back. It may also take its tenant from the caller's request. A scope with the option <c>Suppress</c> would handle
/// only the first case, and it throws inside a completed scope.</remarks>
internal static class OwnFlow
{
    public static Task<T> RunAsync<T>(Func<Task<T>> work)
    {
        using (ExecutionContext.SuppressFlow())
        {
            return Task.Run(work);
        }
    }

    public static Task RunAsync(Func<Task> work)
    {
        using (ExecutionContext.SuppressFlow())
        {
            return Task.Run(work);
        }
    }
}
