namespace TimeMachine.Orleans;

/// <summary>A job for a grain, as the cluster stores it. It is the job type for all methods of
/// <see cref="IJobScheduler"/>, such as <c>CancelAsync&lt;GrainJob&lt;T&gt;&gt;(id)</c>.</summary>
/// <param name="Grain">The grain's id, as <c>JobFor</c> writes it.</param>
/// <param name="Data">What the grain receives.</param>
public sealed record GrainJob<T>(string Grain, T Data);
