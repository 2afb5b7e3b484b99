using System.Data.Common;
using System.Net;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Silo.Sql;

/// <summary>Reads and writes a cluster's rows directly, with statements that both kinds of database accept.</summary>
internal sealed class SqlRows(DbConnection connection, DbTransaction? transaction, string cluster)
{
    public const string PlanBytes = "PayloadBinary";

    /// <summary>The key under which Orleans stores the state of the plan's grain.</summary>
    private const string PlanKey = "'timemachine', 'plan', 0, 0, ''";
    private const string PlanColumns = "ServiceId, GrainTypeString, GrainIdN0, GrainIdN1, GrainIdExtensionString";

    private const string ReadSecrets = "SELECT Name, Value FROM TimeMachineSecrets WHERE Cluster = @cluster";

    private const string ReadOtherNames = """
        SELECT Cluster FROM TimeMachineSecrets WHERE Cluster <> @cluster
        UNION SELECT DeploymentId FROM OrleansMembershipTable WHERE DeploymentId <> @cluster
        """;

    private const string ReadPlan =
        $"SELECT Version, {PlanBytes} FROM OrleansStorage WHERE ({PlanColumns}) = ({PlanKey})";

    // One statement, so that the version belongs to the rows.
    private const string ReadMembers = """
        SELECT v.Version, m.Address, m.Port, m.Generation, m.SiloName, m.Status, coalesce(m.ProxyPort, 0)
        FROM OrleansMembershipVersionTable v LEFT JOIN OrleansMembershipTable m ON m.DeploymentId = v.DeploymentId
        WHERE v.DeploymentId = @cluster
        """;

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

    private static readonly PlanSerializer Serializer = new();

    /// <exception cref="DbException">The database does not respond, or a table is missing.</exception>
    public async Task<SqlContent> ReadAsync(CancellationToken cancellation)
    {
        var secrets = await ListAsync(
            ReadSecrets, static row => KeyValuePair.Create(row.GetString(0), row.GetString(1)), cancellation);
        var plans = await ListAsync(
            ReadPlan, static row => (Version: row.GetInt32(0), Plan: PlanOf(row)), cancellation);
        var members = await ListAsync(
            ReadMembers, static row => (Version: row.GetInt32(0), Member: MemberOf(row)), cancellation);
        return new SqlContent
        {
            Secrets = secrets.DistinctBy(static secret => secret.Key).ToDictionary(),
            Plan = plans.FirstOrDefault().Plan,
            PlanVersion = plans.FirstOrDefault().Version,
            MembershipVersion = members.FirstOrDefault().Version,
            Members =
                [.. members.Select(static row => row.Member).OfType<SqlMember>().DistinctBy(static row => row.Silo)],
            HasOtherNames = secrets.Count == 0
                && (await ListAsync(ReadOtherNames, static row => row.GetString(0), cancellation)).Count > 0,
        };
    }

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
            WritePlan, cancellation, ("plan", Serializer.Serialize(new PlanState { Plan = repair.Plan }).ToArray()),
            ("now", now), ("seen", found.PlanVersion));
    }

    private static ClusterPlan? PlanOf(DbDataReader row) => row.IsDBNull(1)
        ? null
        : Serializer.Deserialize<PlanState>(new BinaryData(row.GetFieldValue<byte[]>(1)))?.Plan;

    private static SqlMember? MemberOf(DbDataReader row) => row.IsDBNull(1) ? null : new SqlMember(
        SiloAddress.New(IPAddress.Parse(row.GetString(1)), row.GetInt32(2), row.GetInt32(3)),
        row.GetString(4),
        (SiloStatus)row.GetInt32(5),
        row.GetInt32(6));

    private async Task<List<T>> ListAsync<T>(string query, Func<DbDataReader, T> parse, CancellationToken cancellation)
    {
        await using var command = SqlSecrets.Command(connection, transaction, query, ("cluster", cluster));
        await using var reader = await command.ExecuteReaderAsync(cancellation);
        var rows = new List<T>();
        while (await reader.ReadAsync(cancellation))
        {
            rows.Add(parse(reader));
        }

        return rows;
    }

    /// <returns>Whether a row was written.</returns>
    private async Task<bool> TryAsync(
        string statement, CancellationToken cancellation, params (string Name, object Value)[] values)
    {
        await using var command = SqlSecrets.Command(
            connection, transaction, statement, [("cluster", cluster), .. values]);
        return await command.ExecuteNonQueryAsync(cancellation) > 0;
    }
}
