using System.Globalization;
using System.Text.Json;
using System.Text.Unicode;

namespace TimeMachine.Grains.Interfaces.Validation;

/// <summary>Validates a job's meta: one JSON value in UTF-8, within <see cref="Limits.MetaBytesMax"/> bytes and
/// <see cref="Limits.MetaDepthMax"/> levels.</summary>
public static class MetaRules
{
    private const string Field = "meta";

    /// <summary>Returns the error if a meta is invalid; otherwise null.</summary>
    public static ErrorReply? Check(ReadOnlySpan<byte> meta)
    {
        if (CheckLength(meta.Length) is { } tooLong)
        {
            return tooLong;
        }

        if (!Utf8.IsValid(meta))
        {
            return InvalidField.Because(Field, "must be valid UTF-8");
        }

        try
        {
            var reader = new Utf8JsonReader(meta, new JsonReaderOptions { MaxDepth = Limits.MetaDepthMax + 1 });
            reader.Read();
            var refusal = Walk(ref reader);
            // Read throws if anything follows the value.
            return refusal ?? (reader.Read() ? InvalidField.Because(Field, "must be one JSON value") : null);
        }
        catch (JsonException)
        {
            return InvalidField.Because(Field, "must be one valid JSON value");
        }
    }

    /// <summary>Returns the error if a meta is empty or too long; otherwise null.</summary>
    public static ErrorReply? CheckLength(int bytes) => bytes switch
    {
        0 => InvalidField.Because(Field, "is required"),
        > Limits.MetaBytesMax => InvalidField.Because(
            Field,
            string.Create(CultureInfo.InvariantCulture, $"must be at most {Limits.MetaBytesMax} bytes long"),
            string.Create(CultureInfo.InvariantCulture, $"{Limits.MetaBytesMax} bytes")),
        _ => null,
    };

    /// <summary>Checks one JSON value, and moves the reader from its first token to its last.</summary>
    /// <param name="reader">A reader of valid UTF-8.</param>
    /// <returns>Null if the value is valid. Otherwise the error, and the reader stops inside the value.</returns>
    /// <exception cref="JsonException">The bytes are not JSON.</exception>
    public static ErrorReply? Walk(ref Utf8JsonReader reader)
    {
        var outside = reader.CurrentDepth;
        while (true)
        {
            var isStart = reader.TokenType is JsonTokenType.StartObject or JsonTokenType.StartArray;
            if (isStart && reader.CurrentDepth - outside >= Limits.MetaDepthMax)
            {
                var limit = string.Create(CultureInfo.InvariantCulture, $"{Limits.MetaDepthMax} levels");
                return InvalidField.Because(Field, $"must be nested at most {limit} deep", limit);
            }

            if (reader.ValueIsEscaped && HasHalfPair(reader.ValueSpan))
            {
                return InvalidField.Because(Field, "must be valid Unicode, without half a surrogate pair");
            }

            if (reader.CurrentDepth == outside && !isStart)
            {
                return null;
            }

            reader.Read();
        }
    }

    /// <summary>Returns whether the raw text of a JSON string has an escaped, unpaired surrogate.</summary>
    public static bool HasHalfPair(ReadOnlySpan<byte> text)
    {
        var isHighBefore = false;
        for (var i = 0; i < text.Length;)
        {
            var isEscape = text[i] == '\\';
            var unit = isEscape && text[i + 1] == 'u'
                ? (char)ushort.Parse(text.Slice(i + 2, 4), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture)
                : ' ';
            if (char.IsLowSurrogate(unit) != isHighBefore)
            {
                return true;
            }

            isHighBefore = char.IsHighSurrogate(unit);
            i += !isEscape ? 1 : text[i + 1] == 'u' ? 6 : 2;
        }

        return isHighBefore;
    }
}
