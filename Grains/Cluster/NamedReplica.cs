namespace TimeMachine.Grains.Cluster;

[GenerateSerializer]
[Immutable]
[Alias("timemachine.group-replica")]
internal sealed record NamedReplica([property: Id(0)] int Group, [property: Id(1)] ulong Replica);
