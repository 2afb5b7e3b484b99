namespace TimeMachine.Grains.Interfaces;

/// <summary>The optional parts of a request: idempotency key, precondition and trace.</summary>
[GenerateSerializer]
[Immutable]
[Alias("timemachine.options")]
public sealed record RequestOptions
{
    /// <summary>Makes a request safe to repeat: 1 to 256 characters; null if the call is never repeated.</summary>
    /// <remarks>A repeat within a minute has no effect and gets the same reply, however it is sent. A request of the
    /// same kind, to the same job or route, with the same key but different content is refused with
    /// <see cref="ErrorCodes.KeyReused"/>. A job can be changed 64 times a minute with keys; changes without a key have
    /// no such limit.</remarks>
    [Id(0)]
    public string? IdempotencyKey { get; init; }

    /// <summary>The request succeeds only if this is the current version; null for any version.</summary>
    [Id(1)]
    public long? IfVersion { get; init; }

    /// <summary>If true, the request succeeds only if nothing with this name exists yet.</summary>
    [Id(2)]
    public bool IfAbsent { get; init; }

    /// <summary>The caller's W3C <c>traceparent</c>, which the job's deliveries continue; ignored if invalid.</summary>
    [Id(3)]
    public string? TraceParent { get; init; }

    /// <summary>The W3C <c>tracestate</c> of that trace. A job keeps up to 512 characters of it.</summary>
    [Id(4)]
    public string? TraceState { get; init; }

    /// <summary>For a caller that tries several values of <see cref="IfVersion"/> with one idempotency key: a hash of
    /// all versions that it accepts. Repeats are then compared by this hash instead.</summary>
    [Id(5)]
    public long? VersionsHash { get; init; }

    /// <summary>How many versions such a caller has tried before. Routes and databases also remember a refusal for its
    /// idempotency key, so they must tell the tries apart.</summary>
    [Id(6)]
    public int VersionTry { get; init; }

    /// <summary>If true, <see cref="IJobsGrain.PutAsync"/> replaces only a job that waits. Other calls ignore it.
    /// </summary>
    [Id(7)]
    public bool IfWaiting { get; init; }

    /// <summary>If true, <see cref="IJobsGrain.CreateAsync"/> is refused with <see cref="ErrorCodes.VersionMismatch"/>
    /// during an unfinished run of a related schedule of the collection. Its id is the collection's name, the key of
    /// the job's lane, or the job's id without that key. Other calls ignore it, and so do nodes of 0.5.0.</summary>
    [Id(8)]
    public bool IfSchedulesIdle { get; init; }
}
