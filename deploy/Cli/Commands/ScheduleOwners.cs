namespace TimeMachine.Cli.Commands;

/// <summary>Finds the applications that declare a schedule. A node does not look them up for a plain PUT, because
/// programs send many of those.</summary>
internal sealed class ScheduleOwners(Session session, string database)
{
    /// <returns>Null if no application declares it, or if the applications cannot be read.</returns>
    public async Task<string?> FindWarningAsync(string collection, string id)
    {
        try
        {
            var texts =
                from application in await session.ListAsync(RestPath.Of("application", database), "applications")
                    .ToListAsync()
                from schedule in application.GetProperty("schedules").EnumerateArray()
                where schedule.GetProperty("collection").ValueEquals(collection)
                    && schedule.GetProperty("id").ValueEquals(id)
                let fields = string.Join(", ", schedule.GetProperty("fields").EnumerateArray())
                select $"The application '{application.GetProperty("id")}' declares {fields}, and its next start "
                    + "resets that to the code's value. For a lasting change, edit the code.";
            return string.Join(' ', texts) is { Length: > 0 } warning ? warning : null;
        }
        catch (TimeMachineException)
        {
            // The change has been made. A key that may not read, or a vnode that is down, must not make it fail.
            return null;
        }
    }
}
