using Microsoft.AspNetCore.Mvc;

namespace TimeMachine.Api.Endpoints.Jobs;

/// <summary>The query parameter that makes a create conditional.</summary>
internal sealed class CreateJobQuery
{
    [FromQuery(Name = "if_schedules_idle")]
    [Description("True to refuse the job during an unfinished run of a related schedule of the collection. Its id is "
        + "the collection's name, the key of the job's lane, or the job's id without that key.")]
    public bool? IfSchedulesIdle { get; init; }

    public JobCall ToCall(JobSpec job, RequestOptions? options) => IfSchedulesIdle == true
        ? JobCall.Of(JobCallKind.Create, job, (options ?? new()) with { IfSchedulesIdle = true })
        : JobCall.Of(JobCallKind.Create, job, options);
}
