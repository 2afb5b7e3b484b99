namespace TimeMachine.Chaos.Soak;

/// <summary>A value of each sample that must stay level. It may rise by its percentage plus its slack.</summary>
internal sealed record Quantity<TSample>(string Name, Func<TSample, long> Read, int Percent, int Slack);
