using System.Buffers;
using System.Text;

namespace TimeMachine.Client;

/// <summary>Builds the paths of requests.</summary>
public static class RestPath
{
    private static readonly SearchValues<string> Fragile =
        SearchValues.Create(["%2F", "%5C", "%25"], StringComparison.OrdinalIgnoreCase);

    /// <summary>Percent-encodes names and joins them: <c>Of("job", "shop", "a/b")</c> is <c>/job/shop/a%2Fb</c>.
    /// </summary>
    /// <exception cref="ArgumentException">A name is empty, <c>.</c> or <c>..</c>, or has half of a surrogate pair.
    /// The request would reach another operation or another job.</exception>
    public static string Of(params IEnumerable<string> names) => string.Concat(names.Select(static name => IsName(name)
        ? "/" + Uri.EscapeDataString(name)
        : throw new ArgumentException(
            $"'{name}' is not a valid name: it must be valid Unicode, and not empty, '.' or '..'.")));

    /// <summary>Builds a query, with its question mark, from the parameters that have a value.</summary>
    public static string QueryOf(params IEnumerable<(string Name, string? Value)> parameters)
    {
        var pairs = parameters.Where(static parameter => parameter.Value is not null)
            .Select(static parameter => $"{parameter.Name}={Uri.EscapeDataString(parameter.Value!)}").ToList();
        return pairs.Count == 0 ? "" : "?" + string.Join('&', pairs);
    }

    /// <summary>Returns the path without its query if a proxy that decodes it could make it another job's path;
    /// otherwise null. A node compares it with the path that arrives.</summary>
    internal static string? FragilePartOf(string target) =>
        target.AsSpan().ContainsAny(Fragile) && target.Split('?')[0] is var path && path.AsSpan().ContainsAny(Fragile)
        && !path.AsSpan().ContainsAnyExceptInRange('!', '~') ? path : null;

    internal static bool IsName(string? name) => name is not (null or "" or "." or "..")
        && (Ascii.IsValid(name) || Encoding.UTF8.GetString(Encoding.UTF8.GetBytes(name)) == name);
}
