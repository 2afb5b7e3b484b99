using System.Text.Json.Nodes;
using ErrorCodes = TimeMachine.Grains.Interfaces.ErrorCodes;

namespace TimeMachine.Cli.Backups;

/// <summary>Reads the pages of a backup through the REST interface.</summary>
internal sealed class BackupSource(TimeMachineClient client, string? database) : IBackupSource
{
    /// <summary>With this time limit, a call tries each address once. A client would also repeat a request that
    /// damage has refused.</summary>
    private static readonly TimeSpan OneRound = TimeSpan.FromTicks(1);

    /// <exception cref="TimeMachineException">The cluster cannot be reached at all.</exception>
    public static async Task<BackupSource> ConnectAsync(Session session, string? database)
    {
        await session.PatientClientAsync();
        return new BackupSource(session.Connect(session.Target.Urls, OneRound), database);
    }

    public async Task<JsonObject> ReadPageAsync(string? cursor, CancellationToken token)
    {
        var path = "/backup" + RestPath.QueryOf(("db", database), ("cursor", cursor));
        var response = await client.SendAsync(new(HttpMethod.Get, path) { ExtraTime = BackupRun.PageTime }, token);
        return response.Read(CliJson.Default.JsonObject);
    }

    public PageFailure Classify(Exception failure) => failure switch
    {
        TimeMachineException { Code: ErrorCodes.VNodeDamaged } => PageFailure.Damage,
        TimeMachineException { Error.IsTransient: true } => PageFailure.Transient,
        _ => PageFailure.Final,
    };

    /// <summary>Returns null if the cluster cannot describe itself now, because a backup does not need that.</summary>
    public async Task<string?> FindFingerprintAsync(CancellationToken token)
    {
        try
        {
            return (await client.GetClusterAsync(token)).Fingerprint;
        }
        catch (TimeMachineException failure) when (failure.Error.IsTransient || failure.Error.Status == 403)
        {
            return null;
        }
    }

    public async Task<ClusterLayout?> FindLayoutAsync(CancellationToken token)
    {
        try
        {
            var cluster = await client.GetClusterAsync(token);
            var leaderless = cluster.VNodes.Where(static vnode => vnode.Leader is null);
            return new ClusterLayout(
                cluster.VNodeCount,
                [.. leaderless.Select(static vnode => vnode.Number)],
                HasSystemLeader: cluster.SystemLeader is not null);
        }
        catch (TimeMachineException failure) when (failure.Error.IsTransient)
        {
            return null;
        }
    }
}
