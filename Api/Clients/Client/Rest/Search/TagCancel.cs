namespace TimeMachine.Client;

/// <summary>Cancels the jobs that have a tag, and warns if a schedule will create more of them.</summary>
internal sealed class TagCancel(TimeMachineClient client, string tag, string value, string? database = null)
{
    /// <summary>Schedules cannot be searched by tag, so one page is read. Beyond it, the warning says "may".</summary>
    private const int SchedulesMax = 1_000;

    private const string Remedy = "A cancel does not stop a schedule. Delete the schedule too.";

    /// <param name="collection">Null for all collections.</param>
    /// <param name="token">Cancels the wait.</param>
    public async Task<BulkProgress> RunAsync(string? collection, CancellationToken token)
    {
        var filter = JobSearch.ByTag(tag, value) with { Collection = collection };
        var operation = await client.Operations(database).RunAsync(new(BulkAction.Cancel, filter), token)
            .ConfigureAwait(false);
        var warning = await FindWarningAsync(collection, token).ConfigureAwait(false);
        client.Warnings.Note(nameof(TimeMachineClient.CancelAllAsync), warning);
        return operation with { Warning = warning ?? operation.Warning };
    }

    private async Task<string?> FindWarningAsync(string? collection, CancellationToken token)
    {
        var stored = TagValues.Encode(tag, value);
        var schedules = collection is null
            ? client.ListSchedulesAsync(database, token)
            : client.Schedules(collection, database).ListAsync(token);
        var count = 0;
        try
        {
            await foreach (var schedule in schedules.Take(SchedulesMax).ConfigureAwait(false))
            {
                count++;
                if (schedule.State != ScheduleState.Finished && schedule.Tags?.GetValueOrDefault(tag) == stored)
                {
                    return $"A schedule of the collection '{schedule.Collection ?? collection}' continues to create "
                        + $"jobs with this value of the tag '{tag}'. {Remedy}";
                }
            }
        }
        catch (TimeMachineException failure)
        {
            // The jobs are cancelled, so the call must not fail.
            return $"{MayContinue()} The schedules could not be read: {failure.Code ?? "no node has responded"}.";
        }

        return count == SchedulesMax ? MayContinue() : null;
    }

    private string MayContinue() => $"A schedule may continue to create jobs with the tag '{tag}'. {Remedy}";
}
