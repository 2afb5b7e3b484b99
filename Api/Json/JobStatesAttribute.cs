namespace TimeMachine.Api.Json;

/// <summary>The value is the word for a state of a job.</summary>
internal sealed class JobStatesAttribute() : AllowedValuesAttribute([.. JobStateConverter.Words.Values]);
