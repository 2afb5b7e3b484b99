using System.Text;

namespace TimeMachine.Client;

/// <summary>Describes an exception of the application, whose members may themselves throw.</summary>
internal static class ErrorText
{
    private const int CausesMax = 10;

    /// <summary>An exception can name its own type in its data, under the key <c>error.type</c>.</summary>
    public static string TypeOf(Exception error) =>
        TryRead(() => error.Data["error.type"] as string) ?? error.GetType().ToString();

    /// <summary>Returns the message, or else the type, and then the inner exceptions.</summary>
    public static string Of(Exception error) =>
        WithCauses(MessageOf(error) ?? TypeOf(error), InnerOf(error).SelectMany(WithInner));

    /// <summary>Returns a text, followed by an exception and its inner ones.</summary>
    public static string Of(string text, Exception cause) => WithCauses(text, WithInner(cause));

    /// <summary>Returns the exception if a log or a trace can print it; otherwise null.</summary>
    public static Exception? IfPrintable(Exception? error) =>
        error is not null && TryRead(() => error.Message + error.ToString()) is not null ? error : null;

    /// <summary>Returns null if the member throws.</summary>
    public static string? TryRead(Func<string?> read)
    {
        try
        {
            return read();
        }
#pragma warning disable CA1031 // The caller describes the exception by its type instead.
        catch (Exception)
#pragma warning restore CA1031
        {
            return null;
        }
    }

    private static string WithCauses(string first, IEnumerable<Exception> causes)
    {
        var text = new StringBuilder(first);
        foreach (var cause in causes.Take(CausesMax))
        {
            if (text is [.., '.'])
            {
                text.Length--;
            }

            text.Append("; caused by ").Append(TypeOf(cause));
            if (MessageOf(cause) is { } message)
            {
                text.Append(": ").Append(message);
            }
        }

        return text.ToString();
    }

    private static IEnumerable<Exception> WithInner(Exception error) =>
        InnerOf(error).SelectMany(WithInner).Prepend(error);

    private static Exception[] InnerOf(Exception error) => error switch
    {
        AggregateException many => [.. many.InnerExceptions],
        { InnerException: { } inner } => [inner],
        _ => [],
    };

    private static string? MessageOf(Exception error) =>
        TryRead(() => error.Message) is var message && string.IsNullOrWhiteSpace(message) ? null : message;
}
