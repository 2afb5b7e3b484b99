using System.Net;
using System.Threading.Channels;
using Microsoft.AspNetCore.Connections;
using Orleans.Configuration;
using TimeMachine.Grains.Failures;

namespace TimeMachine.Silo.Membership;

/// <summary>Declares <see cref="EndedMembers"/> dead. It looks for them after a connection to a member has ended, and
/// then every second until all members accept connections. A healthy cluster has no probes.</summary>
internal sealed partial class MemberWatch(
    ChannelReader<bool> ends,
    IMembershipTable table,
    IClusterMembershipService membership,
    ILocalSiloDetails self,
    ILogger<MemberWatch> log) : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);
    private readonly EndedMembers _ended = new(table, self.SiloAddress, SiloPort.ProbeAsync, TimeProvider.System);
    private readonly CancellationTokenSource _stopping = new();

    /// <summary>Must follow the authentication of the ports, so that the probes of other nodes do not count.</summary>
    public static void AddTo(IServiceCollection services)
    {
        var ends = Channel.CreateBounded<bool>(1);
        services.Configure<SiloConnectionOptions>(ports =>
        {
            ports.ConfigureSiloInboundConnection(pipe => pipe.Use(NoteEnd));
            ports.ConfigureSiloOutboundConnection(pipe => pipe.Use(NoteEnd));
        });
        services.AddSingleton<ILifecycleParticipant<ISiloLifecycle>>(
            provider => ActivatorUtilities.CreateInstance<MemberWatch>(provider, ends.Reader));

        ConnectionDelegate NoteEnd(ConnectionDelegate next) => async link =>
        {
            try
            {
                await next(link);
            }
            finally
            {
                ends.Writer.TryWrite(true);
            }
        };
    }

    // A member that ends while this silo joins would block the join.
    public void Participate(ISiloLifecycle observer) => observer.Subscribe(
        nameof(MemberWatch), ServiceLifecycleStage.AfterRuntimeGrainServices, StartAsync, _ => _stopping.CancelAsync());

    /// <summary>A silo whose join has failed is disposed of without a stop.</summary>
    public void Dispose()
    {
        _stopping.Cancel();
        _stopping.Dispose();
    }

    private Task StartAsync(CancellationToken cancellation)
    {
        var stopping = _stopping.Token;
        Task.Run(() => RunAsync(stopping), stopping).EndProcessOnFailure(stopping);
        return Task.CompletedTask;
    }

    private async Task RunAsync(CancellationToken stopping)
    {
        do
        {
            // The first pause is needed too: a process that ends may close its connections before its port.
            do
            {
                await Task.Delay(Pause, TimeProvider.System, stopping);
            }
            while (!await TryCheckAsync(stopping));
        }
        while (await ends.ReadAsync(stopping));
    }

    /// <summary>Returns whether all members accept connections.</summary>
    private async Task<bool> TryCheckAsync(CancellationToken stopping)
    {
        try
        {
            var members = membership.CurrentSnapshot.Members;
            var others = members.Keys.Where(
                silo => members[silo].Status != SiloStatus.Dead && !silo.Equals(self.SiloAddress));
            var (ended, areAllOpen) = await _ended.FindAsync([.. others], stopping);
            foreach (var silo in ended)
            {
                LogEnded(members[silo].Name, silo.Endpoint);
                await membership.TryKill(silo);
            }

            return areAllOpen;
        }
        catch (Exception error) when (error is not OutOfMemoryException && !stopping.IsCancellationRequested)
        {
            LogNotChecked(error.Message);
            return false;
        }
    }

    [LoggerMessage(LogLevel.Warning, "Node {Node} at {Endpoint} is declared dead: its process has ended.")]
    private partial void LogEnded(string node, IPEndPoint endpoint);

    [LoggerMessage(LogLevel.Debug, "The list of members could not be checked. The node tries again: {Reason}")]
    private partial void LogNotChecked(string reason);
}
