using Microsoft.Extensions.Configuration;

namespace TimeMachine.Client;

/// <summary>Tells the settings that a test host has inherited from the developer from those that the test has chosen.
/// </summary>
internal static class DeveloperSettings
{
    private static readonly string[] Files = ["'appsettings.json'", "'appsettings.Development.json'", "'secrets.json'"];

    /// <summary>Lists the settings in force that have a value.</summary>
    public static IEnumerable<Setting> ListAll(IConfiguration? configuration)
    {
        foreach (var (key, value) in configuration?.AsEnumerable() ?? [])
        {
            if (!string.IsNullOrWhiteSpace(value))
            {
                // Only a provider's description has the name of its file without a dependency on its package.
                var source = SourceOf(configuration!, key)?.ToString() ?? "";
                var isInherited = Array.Exists(Files, file => source.Contains(file, StringComparison.Ordinal));
                var isVariable = source.StartsWith("EnvironmentVariables", StringComparison.Ordinal);
                yield return new(key, value, isInherited, isVariable);
            }
        }
    }

    /// <summary>Returns the addresses of a client that come only from the developer's files.</summary>
    public static List<string> FindInheritedUrls(TimeMachineOptions options, IConfiguration? configuration)
    {
        var sources = ListAll(configuration)
            .SelectMany(static one => one.Value.Split(',').Select(url => (Url: url.Trim(), one.IsInherited)))
            .ToLookup(static source => source.Url, static source => source.IsInherited);

        // A test that supplies a handler decides where the requests go.
        return options.Handler is null
            ? [.. options.Urls.Where(url => sources.Contains(url) && !sources[url].Contains(false))]
            : [];
    }

    /// <summary>Returns whether a client has addresses, and all come from the developer's files.</summary>
    public static bool HasOnlyInheritedUrls(TimeMachineOptions options, IConfiguration? configuration) =>
        options.Urls.Count > 0 && FindInheritedUrls(options, configuration).Count == options.Urls.Count;

    private static IConfigurationProvider? SourceOf(IConfiguration configuration, string key) =>
        (configuration as IConfigurationRoot)?.Providers.LastOrDefault(provider => provider.TryGet(key, out _));

    /// <param name="Key">Its full name.</param>
    /// <param name="Value">Its value.</param>
    /// <param name="IsInherited">Whether it comes from one of the developer's files.</param>
    /// <param name="IsVariable">Whether it is an environment variable.</param>
    internal sealed record Setting(string Key, string Value, bool IsInherited, bool IsVariable);
}
