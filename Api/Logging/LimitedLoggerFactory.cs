using System.Collections.Concurrent;

namespace TimeMachine.Api.Logging;

/// <summary>Limits the lines of each category that a peer can reach.</summary>
internal sealed class LimitedLoggerFactory(LoggerFactory inner, TimeProvider clock) : ILoggerFactory
{
    private const string OwnPrefix = "TimeMachine.";

    /// <summary>The parts of our code that serve connections and requests.</summary>
    private static readonly string[] OwnLimited =
        ["TimeMachine.Api", "TimeMachine.Silo.Links", "TimeMachine.Grains.Links", "TimeMachine.Grains.Routing"];

    private readonly ConcurrentDictionary<string, ILogger> _loggers = new(StringComparer.Ordinal);

    public ILogger CreateLogger(string categoryName) => _loggers.GetOrAdd(
        categoryName,
        name => IsLimited(name) ? new LimitedLogger(inner.CreateLogger(name), clock) : inner.CreateLogger(name));

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public void Dispose() => inner.Dispose();

    /// <summary>Any event of a library may be caused by a peer. Our other categories, such as the audit log and the
    /// events of replicas and disks, must be complete.</summary>
    private static bool IsLimited(string category) => !category.StartsWith(OwnPrefix, StringComparison.Ordinal)
        || Array.Exists(OwnLimited, prefix => category.StartsWith(prefix, StringComparison.Ordinal));
}
