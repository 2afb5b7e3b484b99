namespace TimeMachine.Api.Endpoints.Links;

/// <summary>The templates of links from an attempt to other tools.</summary>
/// <param name="Trace" example="https://jaeger.example/trace/{trace_id}">The address of its trace. Empty if none is
/// set.</param>
/// <param name="Logs" example="https://logs.example/?job={job_id}">The address of its logs. Empty if none is set.
/// </param>
internal sealed record LinksResponse(string Trace, string Logs);
