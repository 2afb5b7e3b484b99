using System.Text;

namespace TimeMachine.Client;

/// <summary>Selects the frames that a failed attempt keeps.</summary>
internal static class StackText
{
    private const int LinesMax = 10;
    private const int BytesMax = 2_048;

    /// <summary>The outermost frames show the line of the handler, however deep in a library the exception arose.
    /// </summary>
    private const int OuterCount = 2;

    /// <summary>The client's own frames, those by which it calls a handler, and the marks between two traces.</summary>
    private static readonly string[] LeftOut =
    [
        "---", "at TimeMachine.Client.", "at TimeMachine.AspNetCore.", "at TimeMachine.Testing.",
        "at TimeMachine.Orleans.", "at TimeMachine.MassTransit.", "at TimeMachine.EntityFrameworkCore.",
        "at System.Reflection.MethodBaseInvoker.", "at System.Reflection.RuntimeMethodInfo.Invoke(",
        "at System.RuntimeMethodHandle.InvokeMethod(", "at InvokeStub_",
    ];

    /// <summary>Returns the frames of the innermost cause, and then those of the exceptions around it; null if there
    /// are none. Of several causes, it follows the first.</summary>
    public static string? Of(Exception error)
    {
        var traces = new Stack<string>();
        for (var cause = error; cause is not null; cause = cause.InnerException)
        {
            traces.Push(ErrorText.TryRead(() => cause.StackTrace) ?? "");
        }

        return Of(traces);
    }

    /// <summary>Joins traces, of which the innermost cause's comes first. Returns null if no frame is left.</summary>
    public static string? Of(IEnumerable<string> traces)
    {
        var frames = traces.SelectMany(FramesOf).ToList();
        var text = string.Join('\n', frames);
        var innerCount = Math.Min(frames.Count, LinesMax + 1) - OuterCount - 2;
        for (; innerCount > 0 && !Fits(text); innerCount--)
        {
            var gap = $"... {frames.Count - innerCount - OuterCount} more frames";
            text = string.Join('\n', frames.Take(innerCount).Append(gap).Concat(frames.TakeLast(OuterCount)));
        }

        return frames.Count == 0 ? null : text;
    }

    private static bool Fits(string text) =>
        text.AsSpan().Count('\n') < LinesMax && Encoding.UTF8.GetByteCount(text) <= BytesMax;

    private static IEnumerable<string> FramesOf(string trace) => trace
        .Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries)
        .Where(static line => !Array.Exists(LeftOut, start => line.StartsWith(start, StringComparison.Ordinal)));
}
