namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>Tells whoever changes a declared field that the application's next start resets it.</summary>
internal sealed partial class DeclaredFields(IGrainFactory grains, TimeProvider time, ILogger<DeclaredFields> log)
{
    /// <summary>The records are spread over all vnodes. One that is down must not hold up a change.</summary>
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(2);

    /// <summary>Adds the warning to the reply of a change, if it is asked for. That reads all vnodes.</summary>
    public async Task<RouteReply> WarnAsync(string database, RouteReply reply, bool isAsked) =>
        isAsked && reply is { IsOk: true, IsNew: false }
            && await FindAsync(database, DeclaredKey.OfRoute(reply.Id)) is { } warning
            ? reply with { Warning = $"{warning} {reply.Warning}".TrimEnd() }
            : reply;

    /// <inheritdoc cref="WarnAsync(string, RouteReply, bool)"/>
    public async Task<ScheduleReply> WarnAsync(CollectionName name, ScheduleReply reply, bool isAsked) =>
        isAsked && reply is { IsOk: true, IsNew: false, Schedule: { } schedule }
            && name.Collection != ReservedNames.Declarations
            && await FindAsync(name.Database, DeclaredKey.OfSchedule(name.Collection, schedule.Spec.Id)) is { } warning
            ? reply with { Schedule = schedule with { Warning = $"{warning} {schedule.Warning}".TrimEnd() } }
            : reply;

    private async Task<string?> FindAsync(string database, DeclaredKey key)
    {
        try
        {
            return await CompareAsync(database, key).WaitAsync(WaitMax, time);
        }
        catch (Exception error) when (error is RefusedException or TimeoutException || Outages.IsOutage(error))
        {
            // The change has been made, so this must not turn into its failure.
            LogUnread(error, database);
            return null;
        }
    }

    private async Task<string?> CompareAsync(string database, DeclaredKey key)
    {
        // While an entry has an intent, the change is probably the application's own.
        var declaring = (await RecordStore.ReadAllAsync(grains, database))
            .Select(one => (Name: one.Key, Entry: one.Value.Find(key)))
            .Where(static one => one.Entry is { State: EntryState.Declared, Intended: null }).ToList();
        if (declaring.Count == 0 || await StoredState.ReadAsync(grains, database, key) is not { } stored)
        {
            return null;
        }

        var texts =
            from one in declaring
            let fields = one.Entry!.Named.Where(field => !one.Entry.Explains(field, stored.Fields.HashOfField(field)))
            where fields.Any()
            select $"The application '{one.Name}' declares {string.Join(", ", fields)}, and its next start resets that "
                + "to the code's value. For a lasting change, edit the code.";
        return string.Join(' ', texts) is { Length: > 0 } warning ? warning : null;
    }

    [LoggerMessage(LogLevel.Debug, "The declarations of {Database} could not be read, so a change has no warning")]
    private partial void LogUnread(Exception error, string database);
}
