using System.Diagnostics.CodeAnalysis;
using System.Net;
using TimeMachine.Grains.Cluster;
using TimeMachine.Grains.Lifecycle;
using TimeMachine.Grains.Offline;
using TimeMachine.Silo.Configuration;
using TimeMachine.Silo.Membership;
using TimeMachine.Silo.Sql;

namespace TimeMachine.Silo.Hosting;

/// <summary>The steps of a process whose node is a silo: they add the SQL database and the members.</summary>
[SuppressMessage("Design", "CA1001", Justification = "Each step disposes of what it has opened.")]
internal sealed class SiloSteps(
    SiloSettings settings,
    CancellationTokenSource stop,
    Action<NodeStartProblem> endWith,
    ILogger logger,
    TimeProvider time) : ProcessSteps(settings, stop, endWith, logger, time)
{
    private const string WaitsForSql = "the node waits for the SQL database";
    private static readonly TimeSpan LookUpEvery = TimeSpan.FromSeconds(1);

    private StartingServer? _starting;
    private SqlDatabase? _sql;
    private SqlEntry? _entry;
    private Task _drain = Task.CompletedTask;

    public override async Task OpenPortAsync(CancellationToken token)
    {
        var listen = Settings.Listen;
        listen.Address = await FindAddressAsync(nameof(listen.Address), listen.Address, token);
        _starting = new StartingServer(Settings);
        await _starting.OpenAsync(token);
        listen.SiloAddress = await FindAddressAsync(nameof(listen.SiloAddress), listen.SiloAddress, token);
    }

    public override async Task ClosePortAsync()
    {
        await using var starting = _starting;
        await _drain.WaitAsync(CancellationToken.None);
    }

    public override void NoteSqlWait() => _starting?.Reason = WaitsForSql;

    public override async Task ReadPlanAsync(CancellationToken token)
    {
        _sql ??= new SqlDatabase(Settings.Sql);
        NoteSqlWait();
        _sql.CreateReserve(Log)?.MakeRoom();
        var secret = await new SqlStart(Settings, _sql, Log, Time).PrepareAsync(NoteWait, token);
        var generation = await new SqlGenerations(_sql, Settings.Cluster.Id)
            .TakeAsync(SiloAddress.AllocateNewGeneration(), token);
        _entry = new SqlEntry(_sql, secret, generation);
    }

    /// <summary>An error of SQLite does not always say that the disk is full.</summary>
    public override string? FindFullDisk(Exception error)
    {
        if (_sql is null || !SqlErrors.Causes(error).Any(SqlErrors.IsOfDisk)
            || _sql.CreateReserve(Log) is not { } reserve)
        {
            return null;
        }

        reserve.Refill();
        return reserve.IsDiskFull ? reserve.Shortage : null;
    }

    public override async Task CheckMembersAsync(CancellationToken token)
    {
        var self = new JoiningNode(
            Settings.Node.Name,
            new IPEndPoint(IPAddress.Parse(Settings.Listen.SiloAddress), Settings.Listen.SiloPort),
            NodeDirectory.IsAbandoned(Settings.Node.DataDirectory));
        var gate = new JoinGate(Services.GetRequiredService<IMembershipTable>(), SiloPort.ProbeAsync, Time, Log);

        // If no other node runs, the jobs are waiting for this one, and compiling would only delay them.
        if (await gate.WaitAsync(self, NoteWait, token))
        {
            _starting!.Reason = "the node compiles its code";
            NodeCode.CompileForLeader(token);
        }
    }

    public override async Task JoinAsync(CancellationToken token)
    {
        _starting!.Reason = "the node joins the cluster, for which it needs a response from each member";
        await base.JoinAsync(token);
        _drain = _starting.DrainAsync(
            Time, Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);
    }

    public override Task StartSqlRepairAsync() => StartAsync(Services.GetRequiredService<SqlRepairLoop>());

    public override Task StopSqlRepairAsync(CancellationToken hurry) =>
        Services.GetRequiredService<SqlRepairLoop>().StopAsync(hurry);

    protected override WebApplication Build(Action<NodeStartProblem, string> cannotStart)
    {
        var app = SiloHost.Build(Settings, _entry!, cannotStart, Time);
        app.Services.GetRequiredService<PortHandover>().From = _starting;
        return app;
    }

    protected override Task StopFailedAsync(WebApplication app) => FailedHost.StopAsync(app, Log);

    protected override void NoteWait(string reason)
    {
        _starting?.Reason = reason;
        base.NoteWait(reason);
    }

    private async Task<string> FindAddressAsync(string key, string value, CancellationToken token)
    {
        IPAddress? found;
        while ((found = await OwnAddress.OfThisMachine.FindAsync(key, value, token)) is null)
        {
            NoteWait($"this machine has no address for {ListenSettings.Section}:{key} '{value}'");
            await Task.Delay(LookUpEvery, Time, token);
        }

        return found.ToString();
    }
}
