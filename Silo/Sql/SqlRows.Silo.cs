using TimeMachine.Grains.Cluster;

namespace TimeMachine.Silo.Sql;

/// <content>Writes the rows. A local node only reads them, when it converts an older directory.</content>
internal sealed partial class SqlRows
{
    private const string WriteSecret = """
        INSERT INTO TimeMachineSecrets (Cluster, Name, Value) VALUES (@cluster, @name, @value)
        ON CONFLICT (Cluster, Name) DO UPDATE SET Value = excluded.Value
        """;

    private const string WritePlan = $"""
        INSERT INTO OrleansStorage ({PlanColumns}, {PlanBytes}, ModifiedOn, Version)
        VALUES ({PlanKey}, @plan, @now, @seen + 1)
        ON CONFLICT ({PlanColumns}) DO UPDATE
        SET {PlanBytes} = excluded.{PlanBytes}, ModifiedOn = excluded.ModifiedOn, Version = excluded.Version
        WHERE OrleansStorage.Version = @seen
        """;

    private const string WriteVersion = """
        INSERT INTO OrleansMembershipVersionTable (DeploymentId, Version) VALUES (@cluster, @version)
        ON CONFLICT (DeploymentId) DO UPDATE SET Version = excluded.Version, Timestamp = CURRENT_TIMESTAMP
        WHERE OrleansMembershipVersionTable.Version = @seen
        """;

    private const string WriteMember = """
        INSERT INTO OrleansMembershipTable
            (DeploymentId, Address, Port, Generation, SiloName, HostName, Status, ProxyPort, StartTime, IAmAliveTime)
        VALUES (@cluster, @address, @port, @generation, @name, @address, @status, @gateway, @now, @now)
        ON CONFLICT (DeploymentId, Address, Port, Generation) DO UPDATE
        SET Status = excluded.Status, ProxyPort = excluded.ProxyPort, IAmAliveTime = excluded.IAmAliveTime
        """;

    /// <summary>Writes a repair. Orleans does not take the exclusive lock, so the plan and the members are written
    /// only over the versions that were read.</summary>
    /// <returns>False if one of them has changed. The caller must then roll back.</returns>
    public async Task<bool> TryWriteAsync(
        SqlRepair repair, SqlContent found, DateTime now, CancellationToken cancellation)
    {
        if (repair.MembershipVersion > 0 && !await TryAsync(
            WriteVersion, cancellation, ("version", repair.MembershipVersion), ("seen", found.MembershipVersion)))
        {
            return false;
        }

        foreach (var (silo, name, status, gatewayPort) in repair.Members)
        {
            await TryAsync(
                WriteMember, cancellation, ("address", silo.Endpoint.Address.ToString()), ("port", silo.Endpoint.Port),
                ("generation", silo.Generation), ("name", name), ("status", (int)status), ("gateway", gatewayPort),
                ("now", now));
        }

        foreach (var (name, value) in repair.Secrets)
        {
            await TryAsync(WriteSecret, cancellation, ("name", name), ("value", value));
        }

        return repair.Plan is null || await TryAsync(
            WritePlan, cancellation, ("plan", PlanRow.Encode(new PlanState { Plan = repair.Plan })),
            ("now", now), ("seen", found.PlanVersion));
    }

    /// <returns>Whether a row was written.</returns>
    private async Task<bool> TryAsync(
        string statement, CancellationToken cancellation, params (string Name, object Value)[] values)
    {
        await using var command = SqlCommands.Create(
            connection, transaction, statement, [("cluster", cluster), .. values]);
        return await command.ExecuteNonQueryAsync(cancellation) > 0;
    }
}
