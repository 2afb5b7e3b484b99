namespace TimeMachine.Silo.Configuration;

/// <summary>The settings are invalid, so a restart does not help.</summary>
/// <param name="problems">One sentence per problem. It names the key, and never shows a secret.</param>
public sealed class BadSettingsException(IReadOnlyList<string> problems) : Exception(string.Join('\n', problems))
{
    /// <summary>Creates the exception for a single problem.</summary>
    public BadSettingsException(string problem)
        : this([problem])
    {
    }

    /// <summary>One sentence per problem.</summary>
    public IReadOnlyList<string> Problems { get; } = problems;
}
