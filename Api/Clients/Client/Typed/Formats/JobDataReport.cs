using System.Collections.Concurrent;
using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.Logging;

namespace TimeMachine.Client;

/// <summary>Refuses or logs the jobs of a collection that cannot be read, or lose data. Each cause is logged once.
/// </summary>
internal sealed partial class JobDataReport(string collection, ILogger? log, bool refusesLosses)
{
    private readonly ConcurrentDictionary<string, bool> _causes = new();

    /// <summary>Whether this application has the handler of the jobs. Another program may read them differently.
    /// </summary>
    public bool HasHandler { get; init; }

    /// <summary>The <see cref="JobType.Losses"/>, which are reported at the start. Each begins with its member.
    /// </summary>
    public IReadOnlyList<string> TypeLosses { get; init; } = [];

    /// <exception cref="InvalidOperationException">The application does not accept the risk.</exception>
    public void OnLosses(IReadOnlyList<string> texts)
    {
        if (refusesLosses && texts.Count > 0)
        {
            throw new InvalidOperationException(
                $"A job of the collection '{collection}' would lose data. {string.Join(' ', texts)} "
                + "To accept such losses, call RefuseLossyJobs(false).");
        }

        foreach (var text in texts)
        {
            Warn(text);
        }
    }

    /// <inheritdoc cref="OnLosses"/>
    public void OnLoss(ValueLoss loss)
    {
        if (loss.IsUnproven)
        {
            Warn(loss.Text);
        }
        else if (loss.Member is null || !TypeLosses.Any(known => IsAbout(known, loss.Member)))
        {
            OnLosses([loss.Text]);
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

    public void OnDeclaredJobUsed(string schedule, Exception error)
    {
        if (log is not null && _causes.TryAdd($"schedule {schedule}", true))
        {
            LogDeclaredJobUsed(log, schedule, collection, error.Message);
        }
    }

    /// <param name="text">Names a part of a type, and no stored data. That limits the number of causes.</param>
    private void Warn(string text)
    {
        if (log is not null && _causes.TryAdd(text, true))
        {
            LogLoss(log, collection, text);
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
