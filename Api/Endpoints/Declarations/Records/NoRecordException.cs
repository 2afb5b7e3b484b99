namespace TimeMachine.Api.Endpoints.Declarations;

/// <summary>The application cannot keep its record, for example because the disk is full.</summary>
internal sealed class NoRecordException(string message) : Exception(message);
