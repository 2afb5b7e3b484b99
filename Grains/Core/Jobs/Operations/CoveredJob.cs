namespace TimeMachine.Core.Jobs.Operations;

/// <summary>Reports that a bulk operation has handled a job.</summary>
/// <param name="Operation">The number of the command that started the operation.</param>
/// <param name="Key">The job.</param>
/// <param name="IsChanged">False if the job was skipped.</param>
public readonly record struct CoveredJob(CommandNumber Operation, JobKey Key, bool IsChanged);
