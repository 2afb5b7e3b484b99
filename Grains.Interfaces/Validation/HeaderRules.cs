using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Globalization;

namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>Validates the headers that a route adds to its requests. Errors identify an entry by its position, so that
/// a credential in the wrong field is not shown.</summary>
public static class HeaderRules
{
    private const string Field = "headers";
    private const string TokenMarks = "!#$%&'*+-.^_`|~";

    /// <summary>Headers that frame the message, belong to one connection, or are set by the nodes.</summary>
    private static readonly FrozenSet<string> Reserved = new[]
    {
        "Host", "Content-Length", "Transfer-Encoding", "Connection", "Keep-Alive", "Proxy-Connection",
        "Proxy-Authorization", "TE", "Trailer", "Upgrade", "Expect", "HTTP2-Settings", "Content-Encoding",
        "traceparent", "tracestate",
    }.ToFrozenSet(StringComparer.OrdinalIgnoreCase);

    private static readonly string[] ReservedPrefixes = ["webhook-", "Time-Machine-"];

    /// <summary>Returns the error if a header is invalid; otherwise null. The error never shows a value.</summary>
    /// <param name="headers">The headers; null and empty are valid.</param>
    /// <param name="isNew">True for a new route: it has no stored values to keep, so each header needs one.</param>
    public static ErrorReply? Check(ImmutableArray<RouteHeader>? headers, bool isNew)
    {
        if (headers is not { IsDefaultOrEmpty: false } given)
        {
            return null;
        }

        if (given.Length > Limits.HeadersMax)
        {
            var limit = string.Create(CultureInfo.InvariantCulture, $"{Limits.HeadersMax}");
            return InvalidField.Because(Field, $"must have at most {limit} entries", limit);
        }

        var names = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        for (var i = 0; i < given.Length; i++)
        {
            var reason = ReasonAgainst(given[i], isNew)
                ?? (names.Add(given[i].Name) ? null : "must not have a name twice");
            if (reason is not null)
            {
                var entry = string.Create(CultureInfo.InvariantCulture, $"(entry {i + 1})");
                return InvalidField.Because(Field, $"{reason} {entry}");
            }
        }

        return null;
    }

    private static string? ReasonAgainst(RouteHeader? header, bool isNew) => header switch
    {
        null or { Name: null or "" } => "must have a name in each entry",
        { Name.Length: > Limits.HeaderNameCharsMax } => "must have names of at most 128 characters",
        _ when !header.Name.All(IsTokenMark) => "must have names of letters, digits and hyphens",
        _ when IsReserved(header.Name) =>
            $"must not set {header.Name}: the nodes set it, or it belongs to the connection",
        { Value: null or "" } => isNew ? "must have a value in each entry" : null,
        { Value.Length: > Limits.HeaderValueCharsMax } => "must have values of at most 4,096 characters",
        _ when !IsFieldValue(header.Value) =>
            "must have values of visible ASCII characters, without line breaks or spaces at the ends",
        _ => null,
    };

    private static bool IsReserved(string name) =>
        Reserved.Contains(name)
        || Array.Exists(ReservedPrefixes, prefix => name.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

    /// <summary>RFC 9110, 5.6.2.</summary>
    internal static bool IsTokenMark(char character) =>
        char.IsAsciiLetterOrDigit(character) || TokenMarks.Contains(character, StringComparison.Ordinal);

    /// <summary>RFC 9110, 5.5, without its obsolete bytes.</summary>
    private static bool IsFieldValue(string value) =>
        value.All(static character => character is '\t' or (>= ' ' and <= '~')) && value.Trim() == value;
}
