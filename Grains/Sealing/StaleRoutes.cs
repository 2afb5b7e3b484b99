using TimeMachine.Core.Catalog;
using TimeMachine.Core.Jobs;
using TimeMachine.Core.SystemGroup;

namespace TimeMachine.Grains.Sealing;

/// <summary>Rotates keys: scans the routes page by page, in an endless cycle, for credentials that are not encrypted
/// with the first key.</summary>
internal sealed class StaleRoutes(RouteSeal seal)
{
    private const int RoutesPerTurn = 100;
    private RouteKey _from;

    /// <summary>The revision at which the present pass began; null once the pass has found a stale route.</summary>
    private CommandNumber? _passRevision;

    /// <summary>The revision at which a whole pass found nothing to encrypt; null if it found a route.</summary>
    public CommandNumber? CleanRevision { get; private set; }

    /// <summary>The routes of the last page whose credentials no key decrypts.</summary>
    public List<RouteKey> Unreadable { get; } = [];

    /// <summary>Returns commands that re-encrypt the stale routes of the next page. A command is refused if its route
    /// has changed in the meantime.</summary>
    public List<PatchRoute> Next(RouteTable routes)
    {
        if (_from == default)
        {
            _passRevision = routes.Revision;
        }

        // Reads one extra route, which starts the next page.
        var page = routes.ListFrom(_from, RoutesPerTurn + 1);
        _from = page.Count > RoutesPerTurn ? page[RoutesPerTurn].Key : default;
        var commands = new List<PatchRoute>();
        Unreadable.Clear();
        foreach (var route in page.Take(RoutesPerTurn).Where(route => !route.IsDeleting && seal.IsStale(route)))
        {
            if (seal.Open(route) is not { } open)
            {
                Unreadable.Add(route.Key);
                continue;
            }

            commands.Add(new PatchRoute
            {
                Route = seal.Seal(open),
                Fields = RouteFields.Headers | RouteFields.Secrets | RouteFields.ClientCertificate,
                IfMatch = route.Revision,
            });
        }

        if (commands.Count > 0)
        {
            _passRevision = null;
        }

        if (_from == default)
        {
            CleanRevision = _passRevision;
        }

        return commands;
    }
}
