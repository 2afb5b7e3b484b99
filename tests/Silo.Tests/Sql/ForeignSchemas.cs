namespace TimeMachine.Silo.Tests.Sql;

/// <summary>Schemas of other applications, each with the name of ours that it takes.</summary>
public sealed class ForeignSchemas : TheoryData<string, string>
{
    public const string Orleans =
        "CREATE TABLE OrleansQuery (QueryKey varchar(64) PRIMARY KEY, QueryText text); "
        + "INSERT INTO OrleansQuery VALUES ('ReadReminderRowKey', 'theirs')";

    public ForeignSchemas()
    {
        Add(Orleans, "orleansquery");
        Add("CREATE TABLE OrleansStorage (GrainIdHash integer)", "orleansstorage");
        Add("CREATE TABLE OrleansMembershipTable (Id integer)", "orleansmembershiptable");
        Add("CREATE VIEW OrleansMembershipVersionTable AS SELECT 1 AS Id", "orleansmembershipversiontable");
        Add("CREATE TABLE TimeMachineSecrets (Id integer)", "timemachinesecrets");
        Add("CREATE TABLE TimeMachineSchema (Version integer)", "timemachineschema");
        Add(Orleans + "; CREATE TABLE TimeMachineSchema (Version integer)", "orleansquery");
    }
}
