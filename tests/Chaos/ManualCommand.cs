namespace TimeMachine.Chaos;

/// <summary>A command on a page of the manual.</summary>
/// <param name="Page">The page's path in the repository.</param>
/// <param name="Text">The command, on one line.</param>
internal sealed record ManualCommand(string Page, string Text)
{
    /// <summary>Its commands need a damaged node. <c>LocalRepairTests</c> and <c>FillTests</c> have one.</summary>
    private const string PageOnDamage = "docs/repair.md";

    /// <summary>The reader replaces these words.</summary>
    private static readonly string[] Placeholders = ["DB", "FILE", "NAME"];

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

    /// <summary>Whether it is a command of <c>tm</c> that cannot succeed on the run's healthy cluster.</summary>
    public bool CanOnlyBeParsed => Text.StartsWith("tm ", StringComparison.Ordinal)
        && (Page == PageOnDamage || Text.Split(' ').Intersect(Placeholders).Any());

    /// <inheritdoc/>
    public override string ToString() => $"{Page}: {Text}";
}
