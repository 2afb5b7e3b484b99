using System.Text.RegularExpressions;

namespace TimeMachine.Client;

/// <summary>Converts the value of a tag to its stored form, in which commas and control characters are percent-encoded,
/// because the cluster refuses them.</summary>
/// <remarks>A percent sign is not encoded, so a value that looks encoded is refused. <c>tm</c> compiles this file too.
/// </remarks>
internal static partial class TagValues
{
    [GeneratedRegex(@"[,\p{Cc}]")]
    private static partial Regex Reserved { get; }

    [GeneratedRegex("%(2C|[01][0-9A-F]|7F|C2%[89][0-9A-F])")]
    private static partial Regex Escape { get; }

    /// <summary>JSON and URLs would get the same replacement character for each of them.</summary>
    [GeneratedRegex(@"[\uD800-\uDBFF](?![\uDC00-\uDFFF])|(?<![\uD800-\uDBFF])[\uDC00-\uDFFF]")]
    private static partial Regex HalfPair { get; }

    public static bool IsStoredForm(string value) => !Reserved.IsMatch(value) && !HalfPair.IsMatch(value);

    /// <summary>Returns whether a value is valid, and is its own stored form.</summary>
    public static bool IsPlain(string value) => IsStoredForm(value) && !Escape.IsMatch(value);

    /// <exception cref="ArgumentException">Another value has the same stored form.</exception>
    public static string? Encode(string name, string? value) => value switch
    {
        null => null,
        _ when Escape.Match(value) is { Success: true, Value: var escape } => throw new ArgumentException(
            $"The tag '{name}' must not contain {escape}, which is how a comma or a control character is stored. "
            + "If you have read the value from a job, decode it. Otherwise use another value, such as an id."),
        _ when HalfPair.IsMatch(value) =>
            throw new ArgumentException($"The tag '{name}' must be valid Unicode, without half a surrogate pair."),
        _ => Reserved.Replace(value, static match => Uri.EscapeDataString(match.Value)),
    };

    public static Dictionary<string, string> Decode(IReadOnlyDictionary<string, string> stored) => stored.ToDictionary(
        static tag => tag.Key,
        static tag => Escape.Replace(tag.Value, static match => Uri.UnescapeDataString(match.Value)));
}
