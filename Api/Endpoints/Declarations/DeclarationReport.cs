using System.Collections.Concurrent;

namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>Collects the messages for the response to an application. Thread-safe.</summary>
internal sealed class DeclarationReport
{
    private const string General = "Declarations";

    public ConcurrentQueue<string> Changes { get; } = [];

    public ConcurrentQueue<ErrorReply> Refusals { get; } = [];

    public ConcurrentQueue<(string Subject, string Text)> Warnings { get; } = [];

    /// <summary>Whether a route was written.</summary>
    public bool HasWrittenRoute { get; set; }

    public void Warn(string text) => Warnings.Enqueue((General, text));

    /// <summary>Passes on the warning of a route or schedule, if it has one.</summary>
    public void Warn(DeclaredKey key, string? text)
    {
        if (text is not null)
        {
            Warnings.Enqueue(($"The {key.Name}", text));
        }
    }
}
