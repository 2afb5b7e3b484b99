namespace TimeMachine.Core.Catalog;

/// <summary>Estimates the memory that a record takes on each node, with all state that exists because of it. The
/// constants are from heap dumps of the benchmark <c>tenants</c>.</summary>
public static class CatalogMemory
{
    /// <summary>The route, its entries in the tables, and the queue that it gets with its first due job.</summary>
    private const int RouteBytes = 2_250;

    /// <summary>The sender's parsed copy of a webhook route.</summary>
    private const int WebhookBytes = 650;

    /// <summary>The permits of a route with a concurrency or a rate.</summary>
    private const int PermitBytes = 1_000;

    /// <summary>A database's entry in the table, its usage, and its share of the claims.</summary>
    private const int NameBytes = 500;

    private const int DatabaseBytes = 150;

    /// <summary>The key, its entries in the tables, and its copy while a separate REST process reads all.</summary>
    private const int KeyBytes = 600;

    /// <summary>A route's text is in UTF-16, and the sender has it again: decrypted, and as a request's head.</summary>
    private const int RouteTextFactor = 5;

    private const int HeaderBytes = 64;

    /// <summary>The header of a string, and the reference to it.</summary>
    private const int TextBytes = 32;

    /// <summary>Returns 0 for null, as do the other overloads.</summary>
    public static int BytesOf(Route? route) =>
        BytesWithoutPermitsOf(route) + (route is { IsLimited: true } ? PermitBytes : 0);

    internal static int BytesWithoutPermitsOf(Route? route) => route is null
        ? 0
        : RouteBytes + (route.IsPull ? 0 : WebhookBytes)
            + (RouteTextFactor * RouteCodec.BytesOf(route)) + (route.Headers.Count * 2 * HeaderBytes);

    public static int BytesOf(Database? database) =>
        database is null ? 0 : DatabaseBytes + BytesOf(database.AllowNetworks ?? []);

    public static int BytesOf(ApiKey? key) => key is null ? 0 : KeyBytes + BytesOf([key.Name, .. key.Scopes]);

    /// <summary>Returns the memory of a database that has a record or a route, without those.</summary>
    public static int BytesOfName(string database) => NameBytes + (3 * BytesOf([database]));

    private static int BytesOf(IReadOnlyList<string> texts)
    {
        var bytes = 0;
        foreach (var text in texts)
        {
            bytes += TextBytes + (sizeof(char) * text.Length);
        }

        return bytes;
    }
}
