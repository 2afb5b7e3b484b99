namespace TimeMachine.Orleans;

/// <summary>Registers and schedules the jobs of grains.</summary>
public static class GrainJobs
{
    /// <summary>The pull route on which the worker of each silo waits.</summary>
    public const string Route = "grains";

    /// <summary>Registers a type of job that arrives at an <see cref="IGrainWithJobs{T}"/>.</summary>
    /// <param name="builder">The result of <c>silo.AddTimeMachine</c>. Other processes can only schedule such jobs.
    /// </param>
    /// <param name="collection">The collection of these jobs, which no other type shares.</param>
    public static TimeMachineBuilder AddGrainJob<T>(this TimeMachineBuilder builder, string collection)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.AddJob<GrainJob<T>>(collection, Route).AddHandler<GrainJob<T>, GrainJobHandler<T>>();
    }

    /// <summary>Returns a job for a grain, to be passed to an <see cref="IJobScheduler"/>.</summary>
    /// <param name="grain">A reference to a grain, or <c>this</c> inside it.</param>
    /// <param name="data">What the grain receives.</param>
    public static GrainJob<T> JobFor<T>(this IGrainWithJobs<T> grain, T data) => new($"{grain.GetGrainId()}", data);
}
