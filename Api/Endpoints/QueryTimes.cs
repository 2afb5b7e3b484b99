using System.Globalization;
using TimeMachine.Api.Json;

namespace TimeMachine.Api.Endpoints;

/// <summary>Reads times from query parameters.</summary>
internal static class QueryTimes
{
    public const string Forms = "milliseconds since 1970, or RFC 3339.";

    /// <summary>Returns the time in ms since 1970; null without a text. Sets the refusal unless there is one.</summary>
    public static long? Read(string name, string? text, ref ErrorReply? refusal)
    {
        const int dateChars = 10;
        if (text is null)
        {
            return null;
        }

        if (long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var ms))
        {
            return ms;
        }

        // An unescaped plus sign arrives as a space. After the date, it can only be the sign of the offset.
        var plus = text.LastIndexOf(' ');
        var problem = Rfc3339.Read(plus > dateChars ? $"{text[..plus]}+{text[(plus + 1)..]}" : text, out ms);
        refusal ??= problem is null ? null : InvalidField.Because(name, $"{problem}, or milliseconds since 1970");
        return ms;
    }
}
