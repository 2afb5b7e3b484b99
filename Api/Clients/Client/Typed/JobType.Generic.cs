using System.Text.Json.Serialization.Metadata;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace TimeMachine.Client;

/// <inheritdoc/>
public sealed class JobType<T> : JobType
{
    private readonly Func<T, Dictionary<string, string>>? _tags;

    /// <summary>Null if the type has its own contract.</summary>
    private readonly JsonSerializerOptions? _options;

    internal JobType(string collection, string route, JsonTypeInfo<T> json, Func<T, Dictionary<string, string>>? tags)
        : base(collection, route)
    {
        _tags = tags;
        Json = json;
    }

    /// <summary>Leaves the contract to its first use, so that it is built while a local node starts.</summary>
    internal JobType(
        string collection, string route, JsonSerializerOptions options, Func<T, Dictionary<string, string>>? tags)
        : base(collection, route)
    {
        _tags = tags;
        _options = options;
    }

    /// <summary>The type's JSON contract. To convert jobs, use <see cref="SpecOf"/> and <see cref="Read"/>.</summary>
    internal JsonTypeInfo<T> Json => field ??= _options!.GetTypeInfo<T>();

    /// <inheritdoc/>
    public override Type DataType => typeof(T);

    internal JobFormat<T> Format { get => field ??= new(Json, Report); private init; }

    /// <summary>Returns the lane of an object; null if the type declares none.</summary>
    internal Func<T, JobLane?>? LaneOf { get; set; }

    /// <summary>Creates the format of a type that is not stored as plain JSON; null for other types.</summary>
    internal Func<IServiceProvider, JobDataReport, JobFormat<T>>? FormatOf { get; init; }

    /// <summary>Returns whether an application runs these jobs. By default, it does if it has their handler.</summary>
    internal Func<IServiceProvider, bool> IsHandledBy { get; init; } = static services =>
        services.GetService<IServiceProviderIsService>()?.IsService(typeof(JobHandler<T>))
        ?? services.GetServices<HandledType>().Any(static handled => handled.DataType == typeof(T));

    internal List<DeclaredJob<T>> DeclaredJobs { get; private init; } = [];

    private JobDataReport Report { get => field ??= new(Collection, log: null, refusesLosses: false); init; }

    internal override TResult Accept<TResult>(IJobTypeVisitor<TResult> visitor) => visitor.Visit(this);

    /// <summary>Returns a job with this type's route, tags and lane, and the object as its meta. It has no id and no
    /// time. <see cref="JobSpecFactory"/> adds those, and runs the middleware.</summary>
    /// <exception cref="ArgumentException">The job is larger than 256 KiB as JSON.</exception>
    /// <exception cref="InvalidOperationException">The job cannot be read back, or would lose data.</exception>
    internal JobSpec SpecOf(T data)
    {
        ArgumentNullException.ThrowIfNull(data);
        return SpecWith(data, Format.Write(data));
    }

    /// <summary>Returns the job with a given meta. During the registration, the final format is not known.</summary>
    internal JobSpec SpecWith(T data, string meta)
    {
        ArgumentNullException.ThrowIfNull(data);
        var spec = new JobSpec { Route = Route, Meta = meta, Lane = LaneOf?.Invoke(data) };
        return spec.WithTags(_tags?.Invoke(data));
    }

    /// <summary>Returns the object of a stored job, as its handler gets it.</summary>
    /// <exception cref="JsonException">The meta is null, or does not fit the type.</exception>
    internal T Read(string meta) => Format.Read(meta, requireFit: true) ?? throw MetaIsNull();

    /// <summary>Returns the object of a job that has arrived. Notifications differ in their fields, so a field that
    /// the type lacks is no sign of a rename.</summary>
    /// <inheritdoc cref="Read" path="/exception"/>
    internal T ReadArrived(string id, string meta)
    {
        if (JobNotification.IsId(id))
        {
            return Format.Read(meta, requireFit: false) ?? throw MetaIsNull();
        }

        try
        {
            return Read(meta);
        }
        catch (Exception error) when (error is not OutOfMemoryException
            && DeclaredJobs.Find(job => job.HasRun(id)) is { } declared)
        {
            // Another version of the application has declared this run's data. The handler may change its copy.
            Report.OnDeclaredJobUsed(declared.ScheduleId, error);
            return Read(declared.MetaFor(this));
        }
    }

    /// <param name="meta">The stored JSON.</param>
    /// <param name="requireFit">If false, a job that cannot be read gives the default, so that it does not end a list.
    /// </param>
    internal T? ReadStored(string meta, bool requireFit)
    {
        try
        {
            return Format.Read(meta, requireFit);
        }
        catch (JsonException) when (!requireFit)
        {
            return default;
        }
    }

    internal override IEnumerable<string> OtherFormsOf(string meta) => Format.FormsOf(meta).Except([meta]);

    /// <summary>Returns this type with the application's options, unless it has its own contract.</summary>
    internal JobType<T> With(JobJson? json) =>
        json is null || _options is null ? this : new(Collection, Route, json.Options, _tags);

    internal override JobType BindTo(IServiceProvider services)
    {
        var final = With(services.GetService<JobJson>());
        var log = services.GetService<ILogger<JobTypes>>();
        var report = new JobDataReport(Collection, log, services.GetService<LossyJobs>()?.AreRefused ?? true)
        {
            HasHandler = IsHandledBy(services),
            TypeLosses = final.Losses,
        };
        var format = FormatOf?.Invoke(services, report)
            ?? new(final.Json, report) { FormerJson = final == this ? null : () => Json };
        var losses = final.Losses.Count > 0 && format.KeepsAllMembers ? [] : final.Losses;
        if (losses.Count > 0)
        {
            // A service that was taken for a job has losses too, but another remedy.
            HandlerCheck.RunForJobTypes(services);
            report.OnLosses(losses);
        }

        return new JobType<T>(Collection, Route, final.Json, _tags)
        {
            Losses = losses,
            NewerTag = NewerTag,
            FormerCollections = FormerCollections,
            Shared = Shared,
            LaneOf = LaneOf,
            Format = format,
            Report = report,
            DeclaredJobs = DeclaredJobs,
            Services = services,
        };
    }

    private protected override IReadOnlyList<string> FindLosses() => TypeLosses.Find(Json);

    private static JsonException MetaIsNull() => new($"The data is null, and not a {typeof(T).Name}.");
}
