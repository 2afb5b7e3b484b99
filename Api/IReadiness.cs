namespace TimeMachine.Api;

/// <summary>Decides whether this process should get traffic.</summary>
public interface IReadiness
{
    /// <summary>Checks the current state.</summary>
    public ValueTask<ReadinessReport> CheckAsync(CancellationToken cancellationToken);
}

/// <summary>Whether a process should get traffic, and a readable reason.</summary>
public sealed record ReadinessReport(bool IsReady, string Reason);
