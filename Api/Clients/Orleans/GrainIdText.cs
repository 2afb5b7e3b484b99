using System.Globalization;

namespace TimeMachine.Orleans;

/// <summary>The text of a grain's id in jobs, reminders and their handles.</summary>
/// <remarks>Orleans writes <c>type/key</c>, and parses it at the first slash. So if the type contains a slash, its
/// length comes first: <c>/10/shop/order/42</c>. No other id begins with a slash, because no type is empty.</remarks>
internal static class GrainIdText
{
    public static string Of(GrainId grain)
    {
        var type = $"{grain.Type}";
        return type.Contains('/', StringComparison.Ordinal)
            ? string.Create(CultureInfo.InvariantCulture, $"/{type.Length}/{grain}")
            : $"{grain}";
    }

    /// <exception cref="FormatException">The text is not a grain's id.</exception>
    public static GrainId Parse(string text) =>
        TryParse(text, out var grain) ? grain : throw new FormatException($"'{text}' is not the id of a grain.");

    public static bool TryParse(string? text, out GrainId grain)
    {
        if (text is not ['/', ..])
        {
            return GrainId.TryParse(text, out grain);
        }

        if (text.Split('/', 3) is [_, var digits, var id]
            && int.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var typeLength)
            && typeLength > 0
            && id.ElementAtOrDefault(typeLength) == '/')
        {
            grain = GrainId.Create(GrainType.Create(id[..typeLength]), IdSpan.Create(id[(typeLength + 1)..]));
            return true;
        }

        grain = default;
        return false;
    }
}
