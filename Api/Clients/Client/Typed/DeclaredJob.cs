using System.Text.Json.Serialization.Metadata;

namespace TimeMachine.Client;

/// <summary>The job of a schedule, as it was when the application declared it.</summary>
/// <remarks>Its JSON alone would not do: a later <c>UseJson</c> may store values that the first contract loses.
/// </remarks>
internal sealed class DeclaredJob<T>
{
    private readonly JobType<T> _type;

    /// <summary>The job if it is immutable, or else a shallow copy, whose inner objects can still change.</summary>
    private readonly T _job;

    private readonly bool _isImmutable;

    /// <summary>Null if the job is immutable, or the first contract cannot write it.</summary>
    private readonly string? _json;

    /// <summary>Whether the job can be restored from <see cref="_json"/> without a loss.</summary>
    private readonly bool _isJsonWhole;

    public DeclaredJob(string scheduleId, T job, JobType<T> type)
    {
        ScheduleId = scheduleId;
        _type = type;
        _isImmutable = ShallowCopy.IsNeedless(job!.GetType());
        _job = !_isImmutable && type.Json.Kind == JsonTypeInfoKind.Object ? (T)ShallowCopy.Of(job) : job;
        _json = _isImmutable ? null : TrySerialize();
        _isJsonWhole = _json is not null && TypeLosses.Find(type.Json).Count == 0 && IsReadBack(_json);
    }

    public string ScheduleId { get; }

    /// <summary>Only the cluster can write such an id.</summary>
    public bool HasRun(string jobId) => jobId.StartsWith($"{{{ScheduleId}}}@", StringComparison.Ordinal);

    /// <summary>Returns the meta in the format that the application has at its start.</summary>
    /// <exception cref="InvalidOperationException">The job is refused, or cannot be restored.</exception>
    public string MetaFor(JobType<T> final)
    {
        // This also checks the job.
        var meta = final.Format.Write(_job);
        if (_isImmutable || TrySerialize() == _json)
        {
            return meta;
        }

        var hasSameContract = final.Json == _type.Json;
        if (hasSameContract && _type.FormatOf is null)
        {
            return _json ?? meta;
        }

        if (_isJsonWhole)
        {
            return final.Format.Write(_type.Read(_json!));
        }

        // The format of a grain needs the application's services, so it could not have written the job earlier.
        return hasSameContract ? meta : throw new InvalidOperationException(
            $"The job of the schedule '{ScheduleId}' was changed after it was declared. Call UseJson before "
            + "AddSchedule, or give each schedule its own object.");
    }

    private string? TrySerialize()
    {
        try
        {
            return _type.Format.Serialize(_job);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            // If the final format fails too, MetaFor throws its error.
            return null;
        }
    }

    private bool IsReadBack(string json)
    {
        try
        {
            return ValueLosses.Find(_job, _type.Read(json), _type.Json).Count == 0;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            return false;
        }
    }
}
