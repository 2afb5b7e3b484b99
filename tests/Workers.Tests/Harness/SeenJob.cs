namespace TimeMachine.Workers.Tests.Harness;

/// <summary>A job as the node shows it.</summary>
internal sealed record SeenJob(string Id, string State, IReadOnlyList<SeenAttempt>? Attempts, JsonNode? Progress)
{
    public string? Worker { get; init; }

    /// <summary>The attempts that did not succeed, the oldest first.</summary>
    public IReadOnlyList<SeenAttempt> Errors =>
        [.. (Attempts ?? []).Where(attempt => attempt.Error is not null).OrderBy(attempt => attempt.N)];

    public override string ToString() => $"{Id} is {State}. {string.Join(' ', Errors)}";
}

/// <summary>An attempt as the node shows it.</summary>
internal sealed record SeenAttempt(int N, long At, string? Error, string? Message)
{
    public string? Worker { get; init; }

    public string? ErrorType { get; init; }

    public string? ErrorStack { get; init; }
}
