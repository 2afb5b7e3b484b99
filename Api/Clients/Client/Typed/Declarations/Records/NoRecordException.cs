namespace TimeMachine.Client;

/// <summary>The application cannot keep its record, for example because its key lacks a scope.</summary>
internal sealed class NoRecordException(string message, Exception? cause = null) : Exception(message, cause);
