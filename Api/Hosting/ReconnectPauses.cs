using System.Collections;
using System.Reflection;

namespace TimeMachine.Api.Hosting;

/// <summary>After a failed connection, Orleans waits until the machine's time of day is a second later. This ends the
/// pauses that a step back has prolonged: the peer would be out of reach for the length of the step.</summary>
/// <remarks>Orleans has no clock or option for these pauses. A test fails if a new version lacks the members.</remarks>
internal sealed class ReconnectPauses(IServiceProvider services, TimeProvider time) : BackgroundService
{
    private static readonly TimeSpan LookEvery = TimeSpan.FromSeconds(2);

    private static readonly Type Manager =
        Type.GetType("Orleans.Runtime.Messaging.ConnectionManager, Orleans.Core", throwOnError: true)!;

    private static readonly FieldInfo Peers =
        Manager.GetField("connections", BindingFlags.Instance | BindingFlags.NonPublic)!;

    /// <summary>The time of a peer's last failed connection.</summary>
    internal static PropertyInfo LastFailure { get; } =
        Peers.FieldType.GenericTypeArguments[1].GetProperty("LastFailure")!;

    /// <summary>Returns Orleans' entry for each peer, by its <see cref="SiloAddress"/>.</summary>
    internal static IDictionary PeersOf(IServiceProvider services) =>
        (IDictionary)Peers.GetValue(services.GetRequiredService(Manager))!;

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(LookEvery, time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            foreach (var peer in PeersOf(services).Values)
            {
                if ((DateTime)LastFailure.GetValue(peer)! > TimeProvider.System.GetUtcNow().UtcDateTime)
                {
                    LastFailure.SetValue(peer, default(DateTime));
                }
            }
        }
    }
}
