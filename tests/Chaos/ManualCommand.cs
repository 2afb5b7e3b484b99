namespace TimeMachine.Chaos;

/// <summary>A command on a page of the manual.</summary>
/// <param name="Page">The page's path in the repository.</param>
/// <param name="Text">The command, on one line.</param>
internal sealed record ManualCommand(string Page, string Text)
{
    /// <summary>Whether it stands within a sentence, where it may only be the name of a command.</summary>
    public bool IsInline { get; init; }

    /// <summary>The HTTP status that the page shows for it; null if any success will do.</summary>
    public int? Status { get; init; }

    /// <summary>The JSON response that the page shows for it, if any.</summary>
    public string? Response { get; init; }

    /// <summary>Whether it is an HTTP request.</summary>
    public bool IsCurl => Text.StartsWith("curl ", StringComparison.Ordinal);

    /// <summary>Whether it runs until it is interrupted.</summary>
    public bool IsEndless => Array.Exists(
        ["curl -N ", "tm events ", "tm listen ", "tm work ", "deploy/tm work "],
        start => Text.StartsWith(start, StringComparison.Ordinal));

    /// <inheritdoc/>
    public override string ToString() => $"{Page}: {Text}";
}
