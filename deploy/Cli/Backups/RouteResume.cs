namespace TimeMachine.Cli.Backups;

/// <summary>Ends the pause of a restore, but no pause that an operator has made since the route was read.</summary>
internal static class RouteResume
{
    /// <returns>False if the route no longer has the version.</returns>
    public static async Task<bool> TryAsync(Session session, TimeMachineClient client, string path, long version)
    {
        try
        {
            // The operation "resume" takes no version.
            var request = new RestRequest(HttpMethod.Patch, path, """{"paused":false}""");
            await session.SendAsync(request with { Options = new() { IfVersion = version } }, client);
            return true;
        }
        catch (TimeMachineException refusal) when (refusal.Code == "E004")
        {
            return false;
        }
    }
}
