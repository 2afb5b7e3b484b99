using TimeMachine.Core.Catalog;
using TimeMachine.Core.Loop;

namespace TimeMachine.Grains.Hosting;

/// <summary>Lets background loops sleep until they have work. The node checks each condition after each turn,
/// and at least once a second.</summary>
internal static class LoopWaits
{
    /// <summary>Waits until the node leads the system group and is in contact with a quorum.</summary>
    public static Task WaitUntilLeadingAsync(this NodeHost host) =>
        host.AskLoopAsync(NodeReports.LeadsSystem, until: static leads => leads);

    /// <summary>Waits until a vnode stays awake, a role changes, the time limit is over, or
    /// <paramref name="hasNews"/> returns true.</summary>
    public static Task WaitWhileQuietAsync(this NodeHost host, TimeSpan limit, Func<bool> hasNews)
    {
        var isOver = host.StartTimeLimit(limit, CancellationToken.None);
        long? firstCount = null;
        return host.AskLoopAsync(static loop => loop.Core.Engine.UnrestCount, until: count =>
        {
            firstCount ??= count;
            return count != firstCount || hasNews() || isOver();
        });
    }

    /// <summary>Waits until the time limit is over, or <paramref name="hasNews"/> returns true.</summary>
    public static Task WaitForNewsAsync(this NodeHost host, TimeSpan limit, Func<bool> hasNews)
    {
        var isOver = host.StartTimeLimit(limit, CancellationToken.None);
        return host.WaitForNewsAsync(() => hasNews() || isOver());
    }

    /// <summary>Waits until <paramref name="hasNews"/> returns true.</summary>
    public static Task WaitForNewsAsync(this NodeHost host, Func<bool> hasNews) =>
        host.AskLoopAsync(_ => hasNews(), until: static hasEnded => hasEnded);

    /// <summary>Waits until this node leads the system group and its routes are not at the given revision, and returns
    /// them.</summary>
    public static async Task<RouteTable> WaitForLedRoutesAsync(this NodeHost host, CommandNumber? known) =>
        (await host.AskLoopAsync(loop => CopyLedRoutes(loop, known), until: static routes => routes is not null))!;

    private static RouteTable? CopyLedRoutes(NodeLoop loop, CommandNumber? known)
    {
        if (loop.Core.SystemMachine is not { } system || system.Routes.Revision == known
            || !NodeReports.LeadsSystem(loop))
        {
            return null;
        }

        var routes = new RouteTable();
        routes.Follow(system.Routes);
        return routes;
    }
}
