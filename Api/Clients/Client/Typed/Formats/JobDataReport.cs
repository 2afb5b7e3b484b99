using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace TimeMachine.Client;

/// <summary>Reports that the jobs of a collection lose data, or may lose it. Each cause is logged once.</summary>
internal sealed partial class JobDataReport(string collection, ILogger? log, bool refusesLosses)
{
    private readonly ConcurrentDictionary<string, bool> _causes = new();

    public bool RefusesLosses => refusesLosses;

    /// <inheritdoc cref="JobType.RequiresMembers"/>
    public bool RequiresMembers { get; init; }

    /// <exception cref="InvalidOperationException">The application refuses such jobs.</exception>
    public void OnLoss(string text)
    {
        if (refusesLosses)
        {
            throw new InvalidOperationException($"A job of the collection '{collection}' would lose data. {text}");
        }

        Warn(text, text);
    }

    /// <param name="cause">Names a part of a type, and no stored data. That limits the number of causes.</param>
    /// <param name="text">The description.</param>
    public void Warn(string cause, string text)
    {
        if (log is not null && _causes.TryAdd(cause, true))
        {
            LogLoss(log, collection, text);
        }
    }

    [LoggerMessage(LogLevel.Warning, "Jobs of the collection '{Collection}' may lose data. {Reason}")]
    private static partial void LogLoss(ILogger logger, string collection, string reason);
}
