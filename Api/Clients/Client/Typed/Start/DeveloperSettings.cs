using Microsoft.Extensions.Configuration;

namespace TimeMachine.Client;

/// <summary>Tells the settings that a test host has inherited from the developer from those that the test has chosen.
/// </summary>
internal static class DeveloperSettings
{
    /// <summary>Runs the argument of <c>AddTimeMachine</c>, and notes the addresses that a tested program adds.
    /// </summary>
    public static void Apply(Action<TimeMachineOptions> configure, TimeMachineOptions options, HostPurpose purpose)
    {
        var earlier = options.Urls.ToList();
        configure(options);
        if (purpose.IsOfFactory && configure.Method.Module.Assembly is var author
            && author != typeof(DeveloperSettings).Assembly && !HostPurpose.IsTestCode(author))
        {
            options.UrlsOfApplication.AddRange(options.Urls.Except(earlier));
        }
    }

    /// <summary>Returns whether the test itself has turned the workers on, and so accepts the developer's cluster.
    /// </summary>
    public static bool AsksForWorkers(IConfiguration? configuration) => ListAll(configuration).Any(static setting =>
        setting.Key.Equals($"{TimeMachineOptions.Section}:RunsJobs", StringComparison.OrdinalIgnoreCase)
        && !setting.IsInherited && bool.TryParse(setting.Value, out var isOn) && isOn);

    /// <summary>Lists the settings in force that have a value.</summary>
    public static IEnumerable<Setting> ListAll(IConfiguration? configuration)
    {
        foreach (var (key, value) in configuration?.AsEnumerable() ?? [])
        {
            if (!string.IsNullOrWhiteSpace(value))
            {
                // Only a provider's description has the name of its file without a dependency on its package.
                var source = SourceOf(configuration!, key)?.ToString() ?? "";
                var isVariable = source.StartsWith("EnvironmentVariables", StringComparison.Ordinal);
                yield return new(key, value, IsDevelopersFile(source), isVariable);
            }
        }
    }

    /// <summary>Returns the addresses of a client that come only from the developer's files or code.</summary>
    public static List<string> FindInheritedUrls(TimeMachineOptions options, IConfiguration? configuration)
    {
        var sources = ListAll(configuration)
            .SelectMany(static one => one.Value.Split(',').Select(url => (Url: url, one.IsInherited)))
            .Concat(options.UrlsOfApplication.Select(static url => (Url: url, IsInherited: true)))
            .ToLookup(static source => KeyOf(source.Url), static source => source.IsInherited);
        return UsesNetwork(options.Handler) ? [.. options.Urls.Where(url => IsInherited(KeyOf(url)))] : [];

        bool IsInherited(string key) => sources.Contains(key) && !sources[key].Contains(false);

        static string KeyOf(string url) => url.Trim().TrimEnd('/');
    }

    /// <summary>Returns whether a client has addresses, and the test has chosen none of them.</summary>
    public static bool HasOnlyInheritedUrls(TimeMachineOptions options, IConfiguration? configuration) =>
        options.Urls.Count > 0 && FindInheritedUrls(options, configuration).Count == options.Urls.Count;

    /// <summary>Lists the addresses in the test's own settings.</summary>
    public static IEnumerable<string> ListUrlsOfTest(IConfiguration? configuration) => ListAll(configuration)
        .Where(static setting => !setting.IsInherited
            && setting.Key.StartsWith($"{TimeMachineOptions.Section}:Urls", StringComparison.OrdinalIgnoreCase))
        .SelectMany(static setting => setting.Value.Split(',', StringSplitOptions.TrimEntries));

    /// <summary>A description quotes the provider's file. Only one that is named for tests belongs to them.</summary>
    private static bool IsDevelopersFile(string source) => source.Split('\'') is [_, var file, _, ..]
        && !Path.GetFileName(file).Contains("test", StringComparison.OrdinalIgnoreCase);

    /// <summary>Any other handler is a test's, and decides itself where the requests go.</summary>
    private static bool UsesNetwork(HttpMessageHandler? handler) => handler is DelegatingHandler outer
        ? outer.InnerHandler is { } inner && UsesNetwork(inner)
        : handler is null or SocketsHttpHandler or HttpClientHandler;

    private static IConfigurationProvider? SourceOf(IConfiguration configuration, string key) =>
        (configuration as IConfigurationRoot)?.Providers.LastOrDefault(provider => provider.TryGet(key, out _));

    /// <param name="Key">Its full name.</param>
    /// <param name="Value">Its value.</param>
    /// <param name="IsInherited">Whether it comes from one of the developer's files.</param>
    /// <param name="IsVariable">Whether it is an environment variable.</param>
    internal sealed record Setting(string Key, string Value, bool IsInherited, bool IsVariable);
}
