using System.Collections.Concurrent;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Logging;

namespace TimeMachine.Client;

/// <summary>Refuses or logs the jobs of a collection that cannot be read, or lose data. Each cause is logged once.
/// </summary>
internal sealed partial class JobDataReport(string collection, ILogger? log, bool refusesLosses)
{
    private readonly ConcurrentDictionary<string, bool> _causes = new();

    public bool RefusesLosses => refusesLosses;

    /// <inheritdoc cref="JobType.RequiresMembers"/>
    public bool RequiresMembers { get; init; }

    /// <summary>Whether a stored member that the type lacks is always an error.</summary>
    public bool RefusesUnknownMembers { get; init; }

    /// <summary>Whether this application has the handler of the jobs. Another program may read them differently.
    /// </summary>
    public bool HasHandler { get; init; }

    /// <summary>The <see cref="JobType.Losses"/>, which are logged at the start. Each begins with its member.</summary>
    public IReadOnlyList<string> TypeLosses { get; init; } = [];

    /// <exception cref="InvalidOperationException">The application refuses such jobs.</exception>
    public void OnLoss(string text)
    {
        if (refusesLosses)
        {
            throw new InvalidOperationException($"A job of the collection '{collection}' would lose data. {text}");
        }

        Warn(text, text);
    }

    /// <inheritdoc cref="OnLoss(string)"/>
    public void OnLoss(ValueLoss loss)
    {
        if (loss.IsUnproven)
        {
            Warn(loss.Text, loss.Text);
        }
        else if (loss.Member is null || !TypeLosses.Any(known => IsAbout(known, loss.Member)))
        {
            OnLoss(loss.Text);
        }
    }

    /// <summary>Without the handler this only warns: the JSON may be complete, and another program may read it.
    /// </summary>
    /// <exception cref="InvalidOperationException">The application has the handler.</exception>
    public void OnUnreadable(JsonTypeInfo contract, Exception error)
    {
        var type = Contracts.NameOf(contract.Type);
        if (HasHandler)
        {
            throw new InvalidOperationException(
                $"A job of the collection '{collection}' is refused, because its JSON cannot be read as a {type}. "
                + $"Change the type, or pass a converter to UseJson. {error.Message}",
                error);
        }

        if (log is not null && _causes.TryAdd($"unreadable {error.GetType()}", true))
        {
            LogUnreadable(log, collection, type, error.Message);
        }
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

    public void OnDeclaredJobUsed(string schedule, Exception error)
    {
        if (log is not null && _causes.TryAdd($"schedule {schedule}", true))
        {
            LogDeclaredJobUsed(log, schedule, collection, error.Message);
        }
    }

    private static bool IsAbout(string text, string member) => text.StartsWith($"{member} ", StringComparison.Ordinal);

    [LoggerMessage(LogLevel.Warning, "Jobs of the collection '{Collection}' may lose data. {Reason}")]
    private static partial void LogLoss(ILogger logger, string collection, string reason);

    [LoggerMessage(
        LogLevel.Warning,
        "A job of the collection '{Collection}' cannot be read as a {JobType}. It is scheduled, because its handler is "
        + "in another program. If that program has the same type, the job will fail. {Reason}")]
    private static partial void LogUnreadable(ILogger logger, string collection, string jobType, string reason);

    [LoggerMessage(
        LogLevel.Warning,
        "A run of the schedule '{Schedule}' of the collection '{Collection}' has data that cannot be read. Its handler "
        + "gets the job that this application declares. {Reason}")]
    private static partial void LogDeclaredJobUsed(ILogger logger, string schedule, string collection, string reason);
}
