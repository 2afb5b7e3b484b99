using System.Text;
using System.Text.RegularExpressions;

namespace TimeMachine.Grains.Messages;

/// <summary>Writes a command that a message suggests, so that a pasted name stays one argument.</summary>
/// <remarks>The supervisor of the local node compiles this file too.</remarks>
internal static partial class ShellCommand
{
    [GeneratedRegex(@"^[\p{L}\p{Nd}_./:+-][\p{L}\p{Nd}_./:+@=-]*\z")]
    private static partial Regex PlainWord { get; }

    /// <summary>fish reads a backslash between single quotes as an escape. Messages replace invisible characters.
    /// </summary>
    [GeneratedRegex(@"['\\\p{Cc}\p{Cf}\p{Zl}\p{Zp}]")]
    private static partial Regex Unquotable { get; }

    [GeneratedRegex("['\u2018-\u201B]")]
    private static partial Regex PowerShellQuote { get; }

    [GeneratedRegex("[\"\u201C-\u201E$`%!]")]
    private static partial Regex ActiveInDoubleQuotes { get; }

    /// <summary>Returns the command with each value in quotes, unless it needs none.</summary>
    /// <param name="command">Words with single spaces between. Each value is a whole word, and belongs to a long option
    /// if it follows one: <c>$"tm job search {db} --lane {key}"</c>.</param>
    public static string Of(FormattableString command) => Of(command, OperatingSystem.IsWindows());

    public static string Of(FormattableString command, bool isWindows)
    {
        var values = new Queue<object?>(command.GetArguments());
        var words = new List<(string Text, bool IsArgument)>();
        var (previous, looksLikeOption) = ("", false);
        foreach (var word in command.Format.Split(' '))
        {
            var value = word.StartsWith('{') ? FormattableString.Invariant($"{values.Dequeue()}") : null;
            var text = value is null ? word : isWindows ? QuoteForWindows(value) : Quote(value);
            var isArgument = value is not null && !previous.StartsWith("--", StringComparison.Ordinal);
            if (value is ['-', ..] && !isArgument)
            {
                words[^1] = ($"{previous}={text}", false);
            }
            else
            {
                words.Add((text, isArgument));
                looksLikeOption |= value is ['-', ..];
            }

            previous = word;
        }

        // Quotes do not keep a program from reading the name --all as an option. Only a preceding -- does.
        var parts = words.ToLookup(word => looksLikeOption && word.IsArgument, static word => word.Text);
        return string.Join(' ', looksLikeOption ? [.. parts[false], "--", .. parts[true]] : parts[false]);
    }

    /// <summary>Quotes for bash, zsh and other POSIX shells.</summary>
    private static string Quote(string value) => PlainWord.IsMatch(value)
        ? value
        : $"'{Unquotable.Replace(value, static match => $"'{Escape(match.Value)}'")}'";

    private static string Escape(string character) => character is "'" or "\\"
        ? "\\" + character
        : $"$'{string.Concat(Encoding.UTF8.GetBytes(character).Select(static part => $"\\x{part:x2}"))}'";

    /// <summary>Double quotes suit both cmd and PowerShell. Only PowerShell can quote the remaining values.</summary>
    private static string QuoteForWindows(string value) => value switch
    {
        _ when PlainWord.IsMatch(value.Replace('\\', '/')) => value,
        [.., not '\\'] when !ActiveInDoubleQuotes.IsMatch(value) => $"\"{value}\"",
        _ => $"'{PowerShellQuote.Replace(value, "$0$0")}'",
    };
}
