using System.Globalization;

namespace TimeMachine.Grains.Delivery.Http;

/// <summary>Parses <c>Retry-After</c>. The trigger engine caps the actual wait.</summary>
/// <remarks>RFC 9110, section 10.2.3. Fractions and other date formats are accepted too.</remarks>
internal static class RetryAfter
{
    /// <summary>An unreadable value still asks for a pause, so it gets the longest default backoff.</summary>
    private const long UnreadableMs = 600_000;

    private const double MsPerSecond = 1_000;

    /// <summary>The date format of C's asctime, which the general parser does not accept.</summary>
    private const string CDate = "ddd MMM d HH:mm:ss yyyy";

    /// <summary>Returns the time to wait in ms; 0 if the value is empty or its time has passed.</summary>
    public static long Read(string value, DateTimeOffset now)
    {
        if (value.Length == 0)
        {
            return 0;
        }

        var culture = CultureInfo.InvariantCulture;
        const NumberStyles Number = NumberStyles.AllowDecimalPoint | NumberStyles.AllowLeadingSign;
        if (double.TryParse(value, Number, culture, out var seconds) && double.IsFinite(seconds))
        {
            return seconds >= long.MaxValue / MsPerSecond ? long.MaxValue : Math.Max(0, (long)(seconds * MsPerSecond));
        }

        const DateTimeStyles Styles = DateTimeStyles.AssumeUniversal | DateTimeStyles.AllowWhiteSpaces;
        // The general parser would accept "1.5.2" as a date. A date must contain a letter.
        var isDate = value.Any(char.IsAsciiLetter);
        return isDate && (DateTimeOffset.TryParse(value, culture, Styles, out var date)
            || DateTimeOffset.TryParseExact(value, CDate, culture, Styles, out date))
            ? Math.Max(0, (long)(date - now).TotalMilliseconds)
            : UnreadableMs;
    }
}
