namespace TimeMachine.Silo.Tests.Reminders;

/// <summary>The table and the statements that Orleans' ADO.NET provider of reminders needs. The names of the keys,
/// parameters and columns are its contract.</summary>
internal static class ReminderSchema
{
    public const string Script = $"""
        CREATE TABLE OrleansRemindersTable (
            ServiceId text, GrainId text, ReminderName text, StartTime timestamptz(3), Period bigint,
            GrainHash integer, Version integer, PRIMARY KEY (ServiceId, GrainId, ReminderName));
        CREATE TABLE Ticks (GrainId text, First timestamptz, Sent timestamptz, Nominal timestamptz);
        INSERT INTO OrleansQuery VALUES
            ('ReadReminderRowKey', 'SELECT * {Rows} AND {OneRow}'),
            ('ReadReminderRowsKey', 'SELECT * {Rows} AND GrainId = @GrainId'),
            ('ReadRangeRows1Key', 'SELECT * {Rows} AND GrainHash > @BeginHash AND GrainHash <= @EndHash'),
            ('ReadRangeRows2Key', 'SELECT * {Rows} AND (GrainHash > @BeginHash OR GrainHash <= @EndHash)'),
            ('DeleteReminderRowsKey', 'DELETE {Rows}'),
            ('DeleteReminderRowKey', 'WITH gone AS (DELETE {Rows} AND {OneRow} AND Version = @Version RETURNING 1)
                SELECT count(*)::integer FROM gone'),
            ('UpsertReminderRowKey', 'INSERT INTO OrleansRemindersTable AS stored
                VALUES (@ServiceId, @GrainId, @ReminderName, @StartTime, @Period, @GrainHash, 0)
                ON CONFLICT (ServiceId, GrainId, ReminderName)
                DO UPDATE SET StartTime = @StartTime, Period = @Period, Version = stored.Version + 1
                RETURNING Version');
        """;

    private const string Rows = "FROM OrleansRemindersTable WHERE ServiceId = @ServiceId";
    private const string OneRow = "GrainId = @GrainId AND ReminderName = @ReminderName";
}
