using System.Data.Common;
using System.Net;
using TimeMachine.Grains.Cluster;

namespace TimeMachine.Silo.Sql;

/// <summary>Reads and writes a cluster's rows directly, with statements that both kinds of database accept.</summary>
internal sealed partial class SqlRows(DbConnection connection, DbTransaction? transaction, string cluster)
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

    private static ClusterPlan? PlanOf(DbDataReader row) => row.IsDBNull(1)
        ? null
        : PlanRow.Decode<PlanState>(row.GetFieldValue<byte[]>(1))?.Plan;

    private static SqlMember? MemberOf(DbDataReader row) => row.IsDBNull(1) ? null : new SqlMember(
        SiloAddress.New(IPAddress.Parse(row.GetString(1)), row.GetInt32(2), row.GetInt32(3)),
        row.GetString(4),
        (SiloStatus)row.GetInt32(5),
        row.GetInt32(6));

    private async Task<List<T>> ListAsync<T>(string query, Func<DbDataReader, T> parse, CancellationToken cancellation)
    {
        await using var command = SqlCommands.Create(connection, transaction, query, ("cluster", cluster));
        await using var reader = await command.ExecuteReaderAsync(cancellation);
        var rows = new List<T>();
        while (await reader.ReadAsync(cancellation))
        {
            rows.Add(parse(reader));
        }

        return rows;
    }
}
