using System.Buffers;
using System.Text;
using TimeMachine.Core.Catalog;

namespace TimeMachine.Grains.Delivery.Http;

/// <summary>Writes the part of a request's head that all requests of a route share.</summary>
internal static class CommonHead
{
    /// <summary>The characters that a header's name may contain: RFC 9110, section 5.6.2.</summary>
    private static readonly SearchValues<char> NameCharacters = SearchValues.Create(
        "!#$%&'*+-.^_`|~0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz");

    /// <summary>A route may not set these: they frame the request, or recipients rely on our value.</summary>
    private static readonly HashSet<string> Reserved = new(StringComparer.OrdinalIgnoreCase)
    {
        "Host", "Content-Length", "Transfer-Encoding", "Connection", "Keep-Alive", "Proxy-Connection",
        "Proxy-Authorization", "TE", "Trailer", "Upgrade", "Expect", "traceparent", "webhook-id", "webhook-timestamp",
        "webhook-signature",
    };

    private const string ReservedStart = "Time-Machine-";

    public static bool MaySet(RouteHeader header) =>
        header.Name.Length > 0 && !header.Name.AsSpan().ContainsAnyExcept(NameCharacters)
        && !Reserved.Contains(header.Name) && !header.Name.StartsWith(ReservedStart, StringComparison.OrdinalIgnoreCase)
        && !header.Value.Any(static character => char.IsControl(character) && character != '\t');

    public static byte[] Of(RouteTarget target, string method, string requestTarget, string host)
    {
        var head = new StringBuilder();
        head.Append(method).Append(' ').Append(requestTarget).Append(" HTTP/1.1\r\n");
        Add(head, "Host", host);
        var own = target.Route.Headers.Where(MaySet).ToList();
        foreach (var header in own)
        {
            Add(head, header.Name, header.Value);
        }

        AddDefault(head, own, "Content-Type", "application/json");
        AddDefault(head, own, "User-Agent", "time-machine");
        if (target.Proxy is { Authorization.Length: > 0 } proxy && !target.Key.IsTls)
        {
            Add(head, "Proxy-Authorization", proxy.Authorization);
        }

        Add(head, "Time-Machine-Database", Uri.EscapeDataString(target.Route.Key.Database));
        Add(head, "Time-Machine-Route", Uri.EscapeDataString(target.Route.Key.Id));
        return Encoding.UTF8.GetBytes(head.ToString());
    }

    private static void AddDefault(StringBuilder head, List<RouteHeader> own, string name, string value)
    {
        if (!own.Exists(header => header.Name.Equals(name, StringComparison.OrdinalIgnoreCase)))
        {
            Add(head, name, value);
        }
    }

    private static void Add(StringBuilder head, string name, string value) =>
        head.Append(name).Append(": ").Append(value).Append("\r\n");
}
