using System.Buffers;
using System.Text;

namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>Validates the tags of a job or a selector.</summary>
public static class TagRules
{
    private static readonly SearchValues<char> NameChars =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_-.:/");

    /// <summary>The error for more tags than a job may have.</summary>
    public static ErrorReply TooMany { get; } = InvalidField.Because("tags", "must have at most 8 entries", "8");

    /// <summary>Returns the error if the tags are invalid; otherwise null.</summary>
    public static ErrorReply? Check(IReadOnlyDictionary<string, string>? tags) =>
        tags is null ? null
        : tags.Count > Limits.TagsMax ? TooMany
        : !tags.Keys.All(IsName)
            ? InvalidField.Because(
                "tags", "must have names of 1 to 64 characters: _ - . : / or ASCII letters and digits")
        : !tags.Values.All(IsValue)
            ? InvalidField.Because(
                "tags", "must have values of 1 to 128 code points, without commas or control characters")
        : null;

    private static bool IsName(string name) =>
        name.Length is > 0 and <= Limits.TagNameCharsMax && !name.AsSpan().ContainsAnyExcept(NameChars);

    /// <summary>A comma separates the tags of a search in a URL.</summary>
    private static bool IsValue(string? value) => !string.IsNullOrEmpty(value) && NameRules.IsWellFormed(value)
        && value.EnumerateRunes().Count() <= Limits.TagValueCodePointsMax
        && !value.EnumerateRunes().Any(static rune => rune.Value == ',' || Rune.IsControl(rune));
}
