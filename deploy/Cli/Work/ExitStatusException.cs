using System.Collections;
using System.Text;
using System.Text.RegularExpressions;

namespace TimeMachine.Cli.Work;

/// <summary>The end of a command with a status other than 0. The worker stores its message, type and stack.</summary>
/// <param name="status">The exit status.</param>
/// <param name="errors">The end of the command's standard error.</param>
internal sealed partial class ExitStatusException(int status, string errors) : Exception
{
    /// <summary>The cluster keeps the first 1,024 bytes of a message, and 2,048 of a stack.</summary>
    private const int MessageBytesMax = 1_000;
    private const int LastLineCharsMax = 200;
    private const int StackBytesMax = 2_048;

    /// <summary>The worker reports the first ten lines of a stack.</summary>
    private const int StackLinesMax = 10;

    private readonly string[] _lines = WithoutColors(errors).Split(
        ['\n', '\r'], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

    public int Status => status;

    /// <summary>The name of this class would tell an operator nothing.</summary>
    public override IDictionary Data { get; } = new Dictionary<string, string> { ["error.type"] = "ExitStatus" };

    /// <summary>Dead jobs are grouped by the first line of their message, but a program names the cause in its last
    /// line. So that line comes first, and the end of the output follows if there is more.</summary>
    public override string Message
    {
        get
        {
            var last = _lines.LastOrDefault("");
            var summary = $"Exit status {status}. {last[..Math.Min(last.Length, LastLineCharsMax)]}".Trim();
            return _lines.Length <= 1 && last.Length <= LastLineCharsMax
                ? summary
                : $"{summary}\n\n{EndOf(Output, MessageBytesMax - Encoding.UTF8.GetByteCount(summary))}";
        }
    }

    /// <summary>The command's last lines, because the frames of <c>tm</c> explain nothing.</summary>
    public override string StackTrace => EndOf(string.Join('\n', _lines.TakeLast(StackLinesMax)), StackBytesMax);

    private string Output { get; } = WithoutColors(errors).Trim();

    /// <summary>The codes of colors have digits, so a reason would mask the words that they touch.</summary>
    private static string WithoutColors(string text) => Color().Replace(text, "");

    [GeneratedRegex(@"\e\[[0-9;]*m")]
    private static partial Regex Color();

    private static string EndOf(string text, int bytesMax) =>
        Encoding.UTF8.GetString([.. Encoding.UTF8.GetBytes(text).TakeLast(bytesMax)]).TrimStart('\uFFFD');
}
