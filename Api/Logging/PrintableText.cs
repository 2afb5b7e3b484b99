using System.Text;

namespace TimeMachine.Api.Logging;

/// <summary>Escapes the characters by which text can command a terminal, or hide or reorder what a reader sees.
/// </summary>
/// <remarks>The log of a node and <c>tm</c> both compile this file. Joiners stay: scripts and emoji need them.
/// </remarks>
internal static class PrintableText
{
    /// <summary>Writes each such character as <c>\uXXXX</c>, except tabs and line ends. In JSON they occur only inside
    /// strings, so the result is JSON with the same value.</summary>
    public static string Escape(string text)
    {
        StringBuilder? escaped = null;
        var copied = 0;
        for (var i = 0; i < text.Length; i++)
        {
            if (NeedsEscape(text[i]))
            {
                escaped ??= new StringBuilder();
                escaped.Append(text, copied, i - copied)
                    .Append(System.Globalization.CultureInfo.InvariantCulture, $@"\u{(int)text[i]:X4}");
                copied = i + 1;
            }
        }

        return escaped?.Append(text, copied, text.Length - copied).ToString() ?? text;
    }

    /// <summary>Control characters, line and paragraph separators, controls of the writing direction, and invisible
    /// spaces, operators and annotations.</summary>
    private static bool NeedsEscape(char character) => char.IsControl(character)
        ? character is not ('\t' or '\n' or '\r')
        : character is '\u061C' or '\u200B' or '\u200E' or '\u200F' or (>= '\u2028' and <= '\u202E')
            or (>= '\u2060' and <= '\u206F') or '\uFEFF' or (>= '\uFFF9' and <= '\uFFFB');
}
