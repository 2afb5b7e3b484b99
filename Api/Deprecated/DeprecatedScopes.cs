namespace TimeMachine.Api;

/// <summary>Supports settings from before the scopes <c>cluster:read</c> and <c>cluster:admin</c> existed.</summary>
public static partial class DeprecatedScopes
{
    /// <summary>If no key in the settings has a scope for the cluster, adds these scopes to each key that has
    /// <c>read:*</c>, <c>write:*</c> and <c>admin:*</c>, and logs a warning. In such settings, that is the key for
    /// everything. A key with fewer scopes gets none, because <c>cluster:admin</c> can create any key.</summary>
    public static void AddClusterScopes(ApiOptions options, ILogger logger)
    {
        ArgumentNullException.ThrowIfNull(options);
        var isOfCluster = ApiKeyOptions.AllScopes.ToLookup(
            scope => scope.StartsWith("cluster:", StringComparison.Ordinal));
        if (options.Keys.Any(key => isOfCluster[true].Any(key.Scopes.Contains)))
        {
            return;
        }

        foreach (var key in options.Keys.Where(key => isOfCluster[false].All(key.Scopes.Contains)))
        {
            LogAdded(logger, key.Name);
            foreach (var scope in isOfCluster[true])
            {
                key.Scopes.Add(scope);
            }
        }
    }

    [LoggerMessage(1, LogLevel.Warning,
        "The key {Key} gets cluster:read and cluster:admin, because it has all other scopes and no key in the settings "
        + "has one of these. This is deprecated. Add both scopes to the key that administers the cluster.")]
    private static partial void LogAdded(ILogger logger, string key);
}
