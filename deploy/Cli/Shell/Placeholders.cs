using System.Text.RegularExpressions;

namespace TimeMachine.Cli.Shell;

/// <summary>Fills variables into credentials. The cluster never shows a credential, so a placeholder that was sent as
/// one would be found only by the failures of its recipient.</summary>
internal static partial class Placeholders
{
    /// <summary>Replaces each <c>${NAME}</c> by its variable, whose value is not examined, and <c>$${</c> by
    /// <c>${</c>.</summary>
    /// <exception cref="FormatException">A variable is empty, or the text has another kind of placeholder. The message
    /// continues a sentence, and quotes nothing of a credential.</exception>
    public static string Fill(string text, Func<string, string?> variable)
    {
        if (Foreign().IsMatch(Own().Replace(text, "value")))
        {
            throw new FormatException(
                "seems to have a placeholder that tm does not fill in. Write ${NAME}, and set the variable NAME. "
                + "Do the same for a real value that looks like a placeholder.");
        }

        return Own().Replace(text, found => found.Groups["name"].Success ? ValueOf(found.Groups["name"].Value) : "${");

        // An empty credential would remove the current one. A value from a file often ends with a line break.
        string ValueOf(string name) => variable(name)?.Trim() is { Length: > 0 } value
            ? value
            : throw new FormatException($"needs the variable {name}, which is empty or not set.");
    }

    [GeneratedRegex(@"\$\$\{|\$\{(?<name>[A-Za-z_][A-Za-z0-9_]*)\}")]
    private static partial Regex Own();

    /// <summary>The placeholders of shells, templates and manuals, and the masks of hidden values. Those that could
    /// be a part of a random password count only as whole words.</summary>
    [GeneratedRegex(
        """
        \$\{ | \{\{.*\}\} | \$\([^()]+\) | \#\{\w+\} | ENC\[\w+,
        | (^|[\s=:/"'])
          ( \$(env:)?[A-Z_][A-Z0-9_]+ | %[A-Z_][A-Z0-9_]{2,}% | <[\w\ .-]+> | \{[A-Za-z_][\w.:-]*\}
          | __[A-Z][A-Z0-9_]*__ | \(hidden\) | \*{3,} | \[?REDACTED\]? )
          (\z|[\s;&/"'])
        | (^|\s)\$[A-Za-z_]\w*\z
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture | RegexOptions.NonBacktracking)]
    private static partial Regex Foreign();
}
