using System.Data.Common;
using System.Globalization;
using System.Security.Cryptography;
using Microsoft.Data.Sqlite;
using Npgsql;
using TimeMachine.AspNetCore;
using TimeMachine.Cli.Local;

namespace TimeMachine.Chaos.Routines;

/// <summary>Under load, the SQL database is emptied or restored from an older dump. A rolling restart begins at once.
/// No job is lost, all webhooks are signed, and no process ends by itself.</summary>
internal sealed class SqlRoutine(ChaosOptions options, ChaosCluster cluster, TextWriter output)
{
    /// <summary>The run that drops all tables.</summary>
    public const string Empty = "sql-empty";

    /// <summary>The run that restores a dump from before a new node and a restart of all nodes.</summary>
    public const string Older = "sql-older";

    private const int LastJobs = 200;

    /// <summary>A table comes after those that it refers to.</summary>
    private static readonly string[] Tables =
    [
        "TimeMachineSchema", "TimeMachineSecrets", "OrleansQuery", "OrleansStorage", "OrleansMembershipVersionTable",
        "OrleansMembershipTable",
    ];

    private readonly RunClock _clock = new();
    private int _unsignedCount;

    /// <summary>Performs one of the two runs.</summary>
    /// <returns>Whether all checks passed.</returns>
    public async Task<bool> RunAsync(string name)
    {
        var (report, ledger, jobs) = (new Report(name), new Ledger(_clock), new RunJobs(cluster, name));
        var secret = "whsec_" + Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));
        var verifier = new WebhookVerifier([secret], TimeProvider.System);
        await using var recipient = await Recipient.StartAsync(port: 0, http => ReceiveAsync(http, verifier, ledger));
        await jobs.Routes.PutAsync(Load.Route, Load.RouteTo(recipient.Url) with { Secrets = [secret] });
        var damage = name == Older ? await DumpAndGoOnAsync() : Each("DROP TABLE {0}", Tables.Reverse());
        var (nodesBefore, endsBefore) = (await ListNodesAsync(), cluster.Nodes.Sum(static node => node.Ends));

        var load = new Load(options, jobs, ledger);
        var startMs = load.PlanStart();
        await load.StoreAheadAsync(startMs);
        await _clock.WaitAsync(startMs);
        var faultMs = _clock.NowMs + options.CalmMs;
        var fault = DamageAndRollAsync(damage, faultMs);
        await load.CreateAsync(fault);
        var rolledMs = await fault;

        // Only processes that have read the key from the repaired database can sign these.
        await jobs.StoreAsync(
            Load.Route, Enumerable.Range(0, LastJobs).Select(i => (RunJobs.NameOf('l', i), _clock.NowMs)), ledger);
        await ledger.WaitArrivedAsync();

        var ends = cluster.Nodes.Sum(static node => node.Ends) - endsBefore;
        report.Say(string.Create(
            CultureInfo.InvariantCulture,
            $"all nodes restarted within {rolledMs - faultMs} ms; {ends} processes ended; {_unsignedCount} of "
            + $"{ledger.Requests:N0} webhooks had no valid signature"));
        await Verdict.JudgeAsync(ledger, jobs, report);
        new Periods(startMs + (options.CalmMs / 2), faultMs, rolledMs).Compare(ledger, report);
        report.Require(_unsignedCount == 0, "webhooks were not signed");
        report.Require(ends == cluster.Nodes.Count, "a process ended by itself");
        report.Require(await ListNodesAsync() == nodesBefore, "the plan has lost a node");
        return await report.WriteAsync(output);
    }

    private static string Each(string statement, IEnumerable<string> tables) =>
        string.Concat(tables.Select(table => statement.Replace("{0}", table, StringComparison.Ordinal) + ";"));

    /// <summary>Copies all tables, and then changes the plan and all members.</summary>
    /// <returns>The statements that restore the copy.</returns>
    private async Task<string> DumpAndGoOnAsync()
    {
        await ExecuteAsync(Each("DROP TABLE IF EXISTS Dump{0}; CREATE TABLE Dump{0} AS SELECT * FROM {0}", Tables));
        var added = cluster.Add(joinsByItself: false);
        await cluster.WaitAsync($"{added.Name} in the plan", view => view.Find(added.Name) is { IsAlive: true });
        await cluster.RemoveAsync(added);
        await RollAsync();
        return Each("DELETE FROM {0}", Tables.Reverse())
            + Each("INSERT INTO {0} SELECT * FROM Dump{0}; DROP TABLE Dump{0}", Tables);
    }

    /// <returns>The time at which the last node has caught up.</returns>
    private async Task<long> DamageAndRollAsync(string damage, long atMs)
    {
        await _clock.WaitAsync(atMs);
        await ExecuteAsync(damage);
        await RollAsync();
        return _clock.NowMs;
    }

    private async Task RollAsync()
    {
        foreach (var node in cluster.Nodes)
        {
            await cluster.RestartAsync(node);
            await ChaosCluster.WaitReadyAsync(node);
            await cluster.WaitCaughtUpAsync(node);
        }
    }

    private async Task<string> ListNodesAsync() =>
        string.Join(' ', (await cluster.Client.GetClusterAsync()).Nodes.Select(static node => node.Name));

    private async Task ExecuteAsync(string statements)
    {
        await using DbConnection sql = options.Postgres is { } server
            ? new NpgsqlConnection(server)
            : new SqliteConnection($"Data Source={cluster.SqlFile};Pooling=False");
        await sql.OpenAsync();
        await using var transaction = await sql.BeginTransactionAsync();
        await using var command = sql.CreateCommand();
        (command.Transaction, command.CommandText) = (transaction, statements);
        await command.ExecuteNonQueryAsync();
        await transaction.CommitAsync();
    }

    private async Task ReceiveAsync(HttpContext http, WebhookVerifier verifier, Ledger ledger)
    {
        using var body = new MemoryStream();
        await http.Request.Body.CopyToAsync(body, http.RequestAborted);
        if (verifier.Verify(http.Request.Headers, body.ToArray()) != SignatureCheck.Valid)
        {
            Interlocked.Increment(ref _unsignedCount);
        }

        ledger.NoteArrival(Uri.UnescapeDataString(http.Request.Headers["Time-Machine-Job"].ToString()));
        http.Response.StatusCode = StatusCodes.Status204NoContent;
    }
}
