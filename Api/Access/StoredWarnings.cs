namespace TimeMachine.Api.Access;

/// <summary>Removes the warnings that describe stored data, for a key without the scope <c>read</c>.</summary>
internal static class StoredWarnings
{
    private const string OfRoute = "The route's stored settings make this change a likely mistake. A key with the "
        + "scope read gets the details.";

    /// <summary>Returns whether the warning about a change of a job comes from the stored job alone.</summary>
    public static bool AreOf(JobCallKind kind) => kind is JobCallKind.Move or JobCallKind.Redrive or JobCallKind.Replay;

    public static async Task<JobReply> HideAsync(Task<JobReply> reply)
    {
#pragma warning disable VSTHRD003 // The caller has just started the task.
        return await reply with { Warning = null };
#pragma warning restore VSTHRD003
    }

    public static RouteReply Hide(RouteReply reply) => reply.StoredWarning is not { } stored ? reply : reply with
    {
        Warning = reply.Warning?.Replace(stored, OfRoute, StringComparison.Ordinal),
        StoredWarning = null,
    };
}
