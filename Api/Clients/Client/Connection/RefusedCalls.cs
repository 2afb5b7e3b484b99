namespace TimeMachine.Client;

/// <summary>Makes each call of a client fail before it is sent.</summary>
/// <param name="Urls">The addresses that must not be reached. A later setting may replace them, and so allow calls.
/// </param>
/// <param name="Reason">The message of the error, with the remedy.</param>
internal sealed record RefusedCalls(IReadOnlyList<string> Urls, string Reason);
